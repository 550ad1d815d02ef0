// A sequence of actions on a world, with waits between them.
#pragma once

#include <coroutine>
#include <exception>
#include <utility>

namespace holdfast::sim {

class RunScript {
  public:
    using Wait = std::suspend_always;
    struct promise_type {  // NOLINT(readability-identifier-naming): the language's name
        RunScript get_return_object() { return RunScript(Handle::from_promise(*this)); }
        Wait initial_suspend() noexcept { return {}; }
        Wait final_suspend() noexcept { return {}; }
        void return_void() {}
        void unhandled_exception() { std::terminate(); }
    };

    ~RunScript() {
        if (handle_) handle_.destroy();
    }
    RunScript(RunScript&& other) noexcept : handle_(std::exchange(other.handle_, {})) {}
    RunScript(const RunScript&) = delete;
    RunScript& operator=(const RunScript&) = delete;

    /// Continues to the next wait; false once nothing is left to do.
    bool resume() {
        handle_.resume();
        return !handle_.done();
    }

  private:
    using Handle = std::coroutine_handle<promise_type>;
    explicit RunScript(Handle handle) : handle_(handle) {}

    Handle handle_;
};

}  // namespace holdfast::sim
