// Everything that clients wait for: receipts of sent transactions, subscriptions over WebSocket,
// and polled filters. Used only on the loop's thread.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "api/service/block_cache.h"
#include "api/service/bloom_query.h"
#include "api/wire/rpc_error.h"
#include "base/time.h"

namespace holdfast::api {

/// A WebSocket connection, as far as subscriptions know it.
class Subscriber {
  public:
    virtual ~Subscriber() = default;
    /// Queues one message. A subscriber that is too slow is disconnected with a reason, but later:
    /// this never calls back into the hub.
    virtual void push(std::shared_ptr<const std::string> message) = 0;

    /// The server stops.
    virtual void go_away() {}

    size_t held = 0;  ///< subscriptions and filters, counted by the hub
};

enum class Topic : uint8_t { new_heads, logs, pending_transactions, receipts, syncing };

/// What a subscription is about.
struct SubscriptionSpec {
    Topic topic = Topic::new_heads;
    LogFilter logs;
    std::set<Hash32> transactions;  ///< those with wanted receipts; empty: all
};

/// Called once, with the receipt's JSON, or with the error.
using ReceiptWaiter = std::function<void(RpcResult)>;

inline constexpr Duration filter_idle_max = 5min;
inline constexpr size_t pending_ring_max = 16'384;
inline constexpr size_t receipt_waiters_max = 65'536;
/// The most blocks in one response to a poll; the rest comes with the next.
inline constexpr uint64_t filter_poll_blocks_max = 1000;

struct Filter {
    Topic topic = Topic::new_heads;
    LogFilter logs;
    Height next_block;          ///< the first that was not yet reported
    uint64_t next_pending = 0;  ///< sequence number in the ring
    Instant used;
    std::weak_ptr<Subscriber> owner;
    bool owned = false;
};

class Hub {
  public:
    Hub(size_t filters_max, size_t held_max) : filters_max_(filters_max), held_max_(held_max) {}

    /// Returns the waiter's number. Null: too many waiters.
    std::optional<uint64_t> wait_for_receipt(const Hash32& hash, Instant deadline,
                                             ReceiptWaiter waiter);
    /// Removes this waiter without calling it.
    void stop_waiting(const Hash32& hash, uint64_t number);

    /// Returns the subscription's id. Errors: too many.
    RpcResult subscribe(SubscriptionSpec subject, const std::shared_ptr<Subscriber>& subscriber);
    bool unsubscribe(const std::string& id, const Subscriber& subscriber);
    /// Removes everything of a closed connection.
    void drop(const Subscriber& subscriber);

    /// Returns the filter's id. `owner` may be null. Errors: too many.
    RpcResult add_filter(Filter filter, const std::shared_ptr<Subscriber>& owner);
    /// Null if there is none, or if it has expired. Valid until the next call.
    Filter* filter(std::string_view id, Instant now);
    bool remove_filter(std::string_view id);
    /// Hashes since `from`, which it updates. Those that have left the ring are missing.
    std::vector<Hash32> pending_since(uint64_t& from) const;

    void on_block(const BlockPtr& executed);
    /// Reports the logs of these blocks again, as removed, and moves polled filters back.
    void on_rolled_back(const ledger::RolledBack& taken);
    void on_pending(const Hash32& hash);
    /// `state`: JSON text. Reports it to those that have not heard it yet.
    void on_sync_state(const std::string& state);
    [[nodiscard]] bool has_sync_listeners() const;
    void tick(Instant now);
    /// Removes everything without calling any waiter.
    void abandon();

    /// Subscriptions and filters that follow the pool. On any thread.
    [[nodiscard]] size_t pending_listeners() const {
        return pending_listeners_.load(std::memory_order_relaxed);
    }
    /// Whether `on_block` has anything to report. On any thread.
    [[nodiscard]] bool awaits_blocks() const { return block_listeners_ > 0; }
    [[nodiscard]] uint64_t pending_sequence() const { return pending_first_ + pending_.size(); }
    [[nodiscard]] size_t waiters() const { return waiters_.size(); }
    /// The number of awaited receipts in the newest block that had any.
    [[nodiscard]] size_t awaited_in_block() const { return awaited_in_block_; }
    [[nodiscard]] size_t subscriptions() const { return subscriptions_.size(); }
    [[nodiscard]] size_t filters() const { return filters_.size(); }

  private:
    struct Waiter {
        uint64_t number;
        ReceiptWaiter on_receipt;
        std::multimap<Instant, Hash32>::iterator deadline;
    };
    struct Subscription {
        SubscriptionSpec subject;
        BloomQuery blooms;  ///< of its logs
        std::weak_ptr<Subscriber> subscriber;
        const Subscriber* key;
        std::string sync_state;  ///< the last that was reported
    };
    using Waiters = std::unordered_multimap<Hash32, Waiter>;

    void notify_waiters(const Hash32& hash, const RpcResult& response);
    void push(const std::string& id, const Subscription& subscription, std::string_view result);
    void push_logs(const std::string& id, const Subscription& subscription,
                   const chain::Block& block, const std::vector<chain::Receipt>& receipts,
                   bool removed);
    void push_receipts(const std::string& id, const Subscription& subscription,
                       const ledger::Executed& executed);
    void release(Filter& filter);
    void count_listeners();
    void count_block_listeners() { block_listeners_ = waiters_.size() + subscriptions_.size(); }
    void expire_waiters(Instant now);

    size_t filters_max_;
    size_t held_max_;
    size_t filter_terms_ = 0;  ///< addresses and topics of all subscriptions: each block is
                               ///< compared with them
    Waiters waiters_;
    uint64_t next_waiter_ = 0;
    size_t awaited_in_block_ = 0;
    std::multimap<Instant, Hash32> deadlines_;
    std::map<std::string, Subscription> subscriptions_;
    std::map<std::string, Filter, std::less<>> filters_;
    std::deque<Hash32> pending_;
    uint64_t pending_first_ = 0;
    std::atomic<size_t> pending_listeners_{0}, block_listeners_{0};
    Instant next_sweep_;
};

}  // namespace holdfast::api
