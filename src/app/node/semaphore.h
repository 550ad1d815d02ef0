// Lets a thread sleep until another has work for it. A condition variable would cost one more
// system call for each wait, and the standard's semaphore spins and yields before it sleeps. The
// semaphore of glibc 2.28, which the portable program uses, waits only by the wall clock.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/time.h"

namespace holdfast::app {

class Semaphore {
  public:
    void post() {
        ++count_;
        if (sleepers_ > 0) ::syscall(SYS_futex, &count_, FUTEX_WAKE_PRIVATE, 1);
    }
    void wait() {
        while (!take()) sleep(nullptr);
    }
    /// May also return earlier.
    void wait_for(Duration time) {
        using namespace std::chrono_literals;
        if (take()) return;
        const timespec span{.tv_sec = time / 1s, .tv_nsec = time % 1s / 1ns};
        sleep(&span);
        take();
    }

  private:
    bool take() {
        std::uint32_t count = count_;
        while (count > 0)
            if (count_.compare_exchange_weak(count, count - 1)) return true;
        return false;
    }
    /// The kernel lets the thread sleep only if the count is still 0, so no post is missed.
    void sleep(const timespec* span) {
        ++sleepers_;
        ::syscall(SYS_futex, &count_, FUTEX_WAIT_PRIVATE, 0, span);
        --sleepers_;
    }

    std::atomic<std::uint32_t> count_{0};
    std::atomic<std::uint32_t> sleepers_{0};
};

}  // namespace holdfast::app
