// The filters that clients poll. All loops share them, since a client may create a filter on one
// connection and poll it on another.
#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "api/wire/log_filter.h"
#include "base/mutex.h"
#include "base/time.h"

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
    void remove_all(OwnedFilters& owner);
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

}  // namespace holdfast::api
