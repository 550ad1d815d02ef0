// A few threads and three bounded queues.
#pragma once

#include <array>
#include <condition_variable>
#include <deque>
#include <thread>
#include <vector>

#include "api/service/loop.h"
#include "base/mutex.h"

namespace holdfast::api {

/// For a server: as many as can read at the same time on this machine, and one for transactions.
size_t worker_count();
/// For a node: one loop for four processors, since most work for a transaction is elsewhere.
size_t loop_count();
inline constexpr size_t worker_queue_max = 32'768;

class Workers {
  public:
    /// `count` is at least 2: reads use at most count - 1 of them.
    explicit Workers(size_t count);
    ~Workers();
    Workers(const Workers&) = delete;
    Workers& operator=(const Workers&) = delete;

    [[nodiscard]] bool run(Work kind, std::function<void()> work);
    /// Finishes running work, and drops waiting work.
    void stop();
    [[nodiscard]] size_t queued(Work kind) const;

  private:
    using Queue = std::deque<std::function<void()>>;
    void loop();
    [[nodiscard]] Queue* next() REQUIRES(mutex_);
    [[nodiscard]] Queue& queue(Work kind) REQUIRES(mutex_) {
        return queues_[static_cast<size_t>(kind)];
    }

    const size_t readers_max_;  ///< not from `threads_`, which still grows when the first one runs
    mutable Mutex mutex_;
    std::condition_variable wake_;
    std::array<Queue, 3> queues_ GUARDED_BY(mutex_);
    size_t reading_ GUARDED_BY(mutex_) = 0;       ///< long and short reads
    size_t reading_long_ GUARDED_BY(mutex_) = 0;  ///< only the long ones
    size_t idle_ GUARDED_BY(mutex_) = 0;
    bool stopping_ GUARDED_BY(mutex_) = false;
    std::vector<std::thread> threads_;
};

}  // namespace holdfast::api
