// Requests that wait for a later block: for a receipt, or for certain logs.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <optional>

#include "api/service/log_query.h"
#include "api/service/quota.h"
#include "api/wire/rpc_error.h"
#include "base/time.h"
#include "ledger/ledger.h"

namespace holdfast::api {

/// Requests that wait for the receipt of a transaction. Used only on the loop's thread.
class ReceiptWaiters {
  public:
    /// Called once: with the receipt's JSON, with the reason why a block left the transaction out,
    /// or with null when it is due.
    using Wake = std::move_only_function<void(std::optional<RpcResult>)>;
    using Place = std::pair<Hash32, uint64_t>;

    Place add(const Hash32& hash, Instant due, Wake wake);
    /// Removes a waiter, if it is still there, without waking it.
    void remove(const Place& place);
    void on_block(const ledger::Executed& executed);
    void tick(Instant now);
    /// Removes all without waking any.
    void abandon();

    [[nodiscard]] bool has_any() const { return has_any_; }  ///< on any thread
    /// The number of awaited receipts in the newest block that had any.
    [[nodiscard]] size_t awaited_in_block() const { return awaited_in_block_; }

  private:
    using Times = std::multimap<Instant, Place>;
    struct Waiter {
        Wake wake;
        Times::iterator due;
    };
    /// Not a hash table: clients choose the hashes, and many may wait for the same one.
    using Waiters = std::map<Place, Waiter>;

    Wake take(Waiters::iterator waiter);
    /// Returns how many waited for this transaction.
    size_t wake_all(const Hash32& hash, const auto& make_response);

    Waiters waiters_;
    Times times_;
    uint64_t next_number_ = 0;
    size_t awaited_in_block_ = 0;
    std::atomic<bool> has_any_{false};
};

inline constexpr size_t log_waiters_max = 4096;

/// Requests that wait for a block with certain logs. Used only on the loop's thread.
class LogWaiters {
  public:
    struct Waiter {
        const BloomQuery* blooms;    ///< `wake` keeps it alive
        std::function<void()> wake;  ///< called once: for a block that may match, or when it is due
    };
    using Place = std::multimap<Instant, Waiter>::iterator;

    explicit LogWaiters(Quota& quota) : quota_(quota) {}

    /// Null: too many are waiting.
    [[nodiscard]] std::optional<Place> add(Instant due, Waiter waiter);
    void wake(Place place);
    void on_block(const chain::Bloom& bloom);
    void tick(Instant now);
    /// Removes all without waking any.
    void abandon();
    [[nodiscard]] bool has_any() const { return has_any_; }  ///< on any thread

  private:
    Quota& quota_;
    std::multimap<Instant, Waiter> waiters_;
    std::atomic<bool> has_any_{false};
};

}  // namespace holdfast::api
