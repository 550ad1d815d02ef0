// Lets a thread sleep until another has work for it. A condition variable would cost one more
// system call for each wait, and the standard's semaphore spins and yields before it sleeps.
#pragma once

#include <chrono>

#include <semaphore.h>

#include "base/time.h"

namespace holdfast::app {

class Semaphore {
  public:
    Semaphore() { ::sem_init(&count_, 0, 0); }
    ~Semaphore() { ::sem_destroy(&count_); }
    Semaphore(const Semaphore&) = delete;
    Semaphore& operator=(const Semaphore&) = delete;

    void post() { ::sem_post(&count_); }
    void wait() {
        while (::sem_wait(&count_) != 0) {  // a signal has interrupted it
        }
    }
    /// May also return earlier.
    void wait_for(Duration time) {
        using namespace std::chrono_literals;
        const auto end = std::chrono::steady_clock::now().time_since_epoch() + time;
        const timespec until{.tv_sec = end / 1s, .tv_nsec = end % 1s / 1ns};
        ::sem_clockwait(&count_, CLOCK_MONOTONIC, &until);
    }

  private:
    sem_t count_{};
};

}  // namespace holdfast::app
