// Requests that wait for a block with certain logs. Used only on the loop's thread.
#pragma once

#include <atomic>
#include <functional>
#include <map>

#include "api/service/bloom_query.h"
#include "api/service/quota.h"
#include "base/time.h"

namespace holdfast::api {

inline constexpr size_t log_waiters_max = 4096;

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
