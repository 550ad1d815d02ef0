// For commands that run until a signal stops them.
#pragma once

#include <csignal>
#include <thread>

#include <unistd.h>

namespace holdfast::app {

/// Waits for Ctrl-C or SIGTERM. Create it before any thread starts, so that all threads block these
/// signals.
class StopSignals {
  public:
    StopSignals() {
        sigemptyset(&signals_);
        sigaddset(&signals_, SIGINT);
        sigaddset(&signals_, SIGTERM);
        pthread_sigmask(SIG_BLOCK, &signals_, nullptr);
        for (const int meaningless : {SIGUSR1, SIGUSR2}) std::signal(meaningless, SIG_IGN);
    }
    /// Also stops when standard input ends. A program that started this one closes it, however it
    /// ends itself.
    static void stop_with_input() {
        std::thread([] {
            char ignored[64];
            while (::read(STDIN_FILENO, ignored, sizeof ignored) > 0) continue;
            ::kill(::getpid(), SIGTERM);
        }).detach();
    }
    /// One has come, and no `wait` has taken it.
    [[nodiscard]] bool is_pending() const {
        sigset_t pending{};
        sigpending(&pending);
        return sigismember(&pending, SIGINT) == 1 || sigismember(&pending, SIGTERM) == 1;
    }
    void wait() const {
        int signal = 0;
        sigwait(&signals_, &signal);
    }

  private:
    sigset_t signals_{};
};

}  // namespace holdfast::app
