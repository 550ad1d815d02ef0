// Where the work for a connection runs: one thread for its socket and bookkeeping, and the workers
// that recover senders and read the store. Tests and fuzzing use the caller's own thread.
#pragma once

#include <functional>

#include "base/time.h"

namespace holdfast::api {

/// Reads may use all workers except one, so that one is always free for transactions. Long reads
/// may use half of those, so that others are free for short reads.
enum class Work : uint8_t { recover, read, long_read };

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

}  // namespace holdfast::api
