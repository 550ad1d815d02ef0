// How clients follow the ledger: subscriptions, and filters that they poll.
#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "api/service/log_query.h"
#include "api/service/quota.h"
#include "api/wire/rpc_error.h"
#include "api/wire/selection.h"
#include "base/mutex.h"
#include "base/time.h"
#include "ledger/ledger.h"

namespace holdfast::api {

enum class Topic : uint8_t { new_heads, logs, pending_transactions, receipts, syncing };

inline constexpr Duration filter_idle_max = 5min;
inline constexpr size_t pending_ring_max = 16'384;

struct Filter {
    Topic topic = Topic::new_heads;
    LogFilter logs;
    Height next_block;  ///< the first that was not yet reported
    Height first_new;   ///< the first that came after the filter
    Instant used;
};

/// The filters of one connection.
class OwnedFilters {
  public:
    [[nodiscard]] size_t count() const { return count_; }

  private:
    friend class Filters;
    std::unordered_set<std::string> ids_;  ///< guarded by the mutex of `Filters`
    std::atomic<size_t> count_{0};
};

/// The filters that clients poll. All loops share them, since a client may create a filter on one
/// connection and poll it on another.
/// Thread-safe.
class Filters {
  public:
    explicit Filters(size_t count_max) : count_max_(count_max) {}

    /// `owner` may be null. False: there are too many.
    [[nodiscard]] bool add(const std::string& id, Filter filter,
                           std::shared_ptr<OwnedFilters> owner);
    /// A copy; null if there is none. It counts as a use.
    std::optional<Filter> find(std::string_view id, Instant now);
    bool remove(std::string_view id);
    void remove_owned(OwnedFilters& owner);
    /// Removes those that were not used for too long.
    void tick(Instant now);

    /// Moves `next_block`. False: another poll has moved it away from `from`, or there were more
    /// than `rollbacks`.
    [[nodiscard]] bool advance(std::string_view id, Height from, Height to, uint64_t rollbacks);
    /// The blocks from this one on have not reached the client.
    void move_back(std::string_view id, Height to);
    /// The filter reports no blocks that are older than itself.
    void skip_past(std::string_view id);
    /// The hashes since the last call. Null: some of them have left the ring.
    std::optional<std::vector<Hash32>> take_pending(std::string_view id);

    void on_pending(const Hash32& hash);
    void on_rolled_back(Height first);

    [[nodiscard]] size_t count() const;
    [[nodiscard]] size_t count_max() const { return count_max_; }
    /// What a filter has read is outdated if this number has changed meanwhile.
    [[nodiscard]] uint64_t rollbacks() const { return rollbacks_; }

  private:
    struct Entry {
        Filter filter;
        uint64_t next_pending;  ///< sequence number in the ring
        std::shared_ptr<OwnedFilters> owner;
    };
    using Entries = std::unordered_map<std::string, Entry>;

    [[nodiscard]] Entry* entry_of(std::string_view id) REQUIRES(mutex_);
    Entries::iterator erase(Entries::iterator place) REQUIRES(mutex_);

    size_t count_max_;
    mutable Mutex mutex_;
    Entries entries_ GUARDED_BY(mutex_);
    std::deque<Hash32> pending_ GUARDED_BY(mutex_);
    uint64_t pending_end_ GUARDED_BY(mutex_) = 0;
    Instant next_sweep_ GUARDED_BY(mutex_);
    // Both change only with the lock.
    std::atomic<uint64_t> rollbacks_{0};
    std::atomic<size_t> pending_filters_{0};
};

/// A WebSocket connection, as far as subscriptions know it.
class Subscriber {
  public:
    virtual ~Subscriber() = default;
    /// Queues one message. A subscriber that is too slow is disconnected with a reason, but later:
    /// this never calls back into the hub.
    virtual void push(std::shared_ptr<const std::string> message) = 0;

    /// The server stops: ends the connection once its responses are sent.
    virtual void go_away() {}
    /// Notices are missing: ends the connection, again without calling back.
    virtual void end_at_gap(std::string_view /*why*/) {}

    /// The number of its subscriptions and filters.
    [[nodiscard]] size_t held() const { return ids_.size() + filters_->count(); }

  private:
    friend class Hub;
    std::unordered_set<std::string> ids_;
    std::shared_ptr<OwnedFilters> filters_ = std::make_shared<OwnedFilters>();
    bool has_all_receipts_ = false;
    bool is_dropped_ = false;  ///< a request can outlast its connection
};

inline constexpr size_t topic_count = static_cast<size_t>(Topic::syncing) + 1;

/// What a subscription is about.
struct SubscriptionSpec {
    Topic topic = Topic::new_heads;
    LogFilter logs;
    std::set<Hash32> transactions;  ///< those with wanted receipts; empty: all
    bool needs_current = false;     ///< it ends if the node is cut off
};

/// Addresses and topics in the subscriptions of all clients. That limits their memory.
inline constexpr size_t filter_terms_max = 100'000;

/// The subscriptions of one loop's WebSockets. Used only on the loop's thread. Adding or removing
/// one never walks the others.
class Hub {
  public:
    /// Of the hubs of all loops.
    struct Totals {
        Quota filter_terms{filter_terms_max};
        std::atomic<size_t> all{0}, pending{0};
    };

    /// `held_max`: subscriptions and filters of one connection.
    Hub(Filters& filters, Totals& totals, size_t held_max)
        : filters_(filters), totals_(totals), held_max_(held_max) {}

    /// Returns the subscription's id. Errors: too many.
    RpcResult subscribe(SubscriptionSpec subject, const std::shared_ptr<Subscriber>& subscriber);
    bool unsubscribe(const std::string& id, Subscriber& subscriber);
    /// Removes everything of a closed connection.
    void drop(Subscriber& subscriber);

    /// Returns the filter's id. `owner` may be null. Errors: too many.
    RpcResult add_filter(Filter filter, const std::shared_ptr<Subscriber>& owner);

    void on_block(const ledger::Executed& executed);
    /// The node has skipped these blocks. Ends the connections that subscribed to blocks.
    void on_gap(Height from, Height to);
    /// The ledger may go on without this node. Ends the connections that must not wait for it.
    void on_cut_off();
    /// Reports the logs of these blocks again, as removed.
    void on_rolled_back(const ledger::RolledBack& taken);
    void on_pending(const Hash32& hash);
    /// `state`: JSON text. Reports it to those that have not heard it yet.
    void on_sync_state(const std::string& state);
    [[nodiscard]] bool has_sync_listeners() const;
    void abandon();

    // On any thread.
    [[nodiscard]] size_t subscriptions() const { return subscriptions_; }
    /// Subscriptions that follow the pool.
    [[nodiscard]] size_t pending_listeners() const { return pending_listeners_; }

  private:
    struct Subscription {
        SubscriptionSpec subject;
        BloomQuery blooms;  ///< of its logs
        std::weak_ptr<Subscriber> subscriber;
    };
    using Subscriptions = std::unordered_map<std::string, Subscription>;

    [[nodiscard]] Subscriptions& of(Topic topic) { return by_topic_[static_cast<size_t>(topic)]; }
    void push(const std::string& id, const Subscription& subscription, std::string_view result);
    void push_logs(const std::string& id, const Subscription& subscription,
                   const chain::Block& block, const std::vector<chain::Receipt>& receipts,
                   bool removed);
    void push_receipts(const std::string& id, const Subscription& subscription,
                       const ledger::Executed& executed);

    Filters& filters_;
    Totals& totals_;
    size_t held_max_;
    std::array<Subscriptions, topic_count> by_topic_;
    std::string sync_state_;                          ///< the last that was reported
    std::unordered_set<std::string> new_to_syncing_;  ///< subscriptions without a report so far
    std::atomic<size_t> subscriptions_{0}, pending_listeners_{0};
};

}  // namespace holdfast::api
