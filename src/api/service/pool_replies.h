// Gathers the pool's replies for one loop. They come from the node's core, which needs longer to
// wake a loop than to admit a transaction.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "base/mutex.h"

namespace holdfast::api {

/// Thread-safe.
class PoolReplies {
  public:
    using Reply = std::function<void()>;
    static constexpr size_t gathered_max = 64;

    /// Call it before each submission.
    void expect() {
        const MutexLock lock(mutex_);
        ++expected_;
    }
    /// Returns whether to wake the loop: no more replies are expected, or many are waiting.
    [[nodiscard]] bool add(Reply reply) {
        const MutexLock lock(mutex_);
        if (is_abandoned_) return false;
        gathered_.push_back(std::move(reply));
        return --expected_ == 0 || gathered_.size() == gathered_max;
    }
    std::vector<Reply> take() {
        const MutexLock lock(mutex_);
        return std::exchange(gathered_, {});
    }
    /// Drops all replies, also later ones, or they and the service would keep each other alive.
    void abandon() {
        std::vector<Reply> dropped;  // destroyed after the lock
        const MutexLock lock(mutex_);
        is_abandoned_ = true;
        dropped.swap(gathered_);
    }

  private:
    Mutex mutex_;
    bool is_abandoned_ GUARDED_BY(mutex_) = false;
    size_t expected_ GUARDED_BY(mutex_) = 0;
    std::vector<Reply> gathered_ GUARDED_BY(mutex_);
};

}  // namespace holdfast::api
