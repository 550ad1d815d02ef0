// The threads of a server: the loop of a connection, and the workers that all loops share.
#pragma once

#include <array>
#include <condition_variable>
#include <deque>
#include <functional>
#include <thread>
#include <vector>

#include "base/mutex.h"
#include "base/time.h"

namespace holdfast::api {

/// Reads may use all workers except one, so that one is always free for transactions. Long reads
/// may use half of those, so that others are free for short reads.
enum class Work : uint8_t { recover, read, long_read };

/// Where the work for a connection runs: one thread for its socket and bookkeeping, and the workers
/// that recover senders and read the store. Tests and fuzzing use the caller's own thread.
class Loop {
  public:
    virtual ~Loop() = default;
    /// Runs `work` on the loop's thread, later. Dropped after the loop has stopped.
    virtual void post(std::function<void()> work) = 0;
    /// Runs `work` on the loop's thread: at once if this is that thread.
    virtual void dispatch(std::function<void()> work) = 0;
    /// Runs `work` on a worker. False: the queue is full, and `work` will not run.
    [[nodiscard]] virtual bool run(Work kind, std::function<void()> work) = 0;
    [[nodiscard]] virtual Instant now() const = 0;
    [[nodiscard]] virtual size_t queued(Work kind) const = 0;
};

/// For a server: as many as can read at the same time on this machine, and one for transactions.
size_t worker_count();
/// For a node: one loop for four processors, since most work for a transaction is elsewhere.
size_t loop_count();
inline constexpr size_t worker_queue_max = 32'768;

/// A few threads and three bounded queues.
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
