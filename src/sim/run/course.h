// A sequence of actions on a world, with waits between them.
#pragma once

#include <coroutine>
#include <exception>
#include <utility>

namespace holdfast::sim {

class Course {
  public:
    using Wait = std::suspend_always;
    struct promise_type {  // NOLINT(readability-identifier-naming): the language's name
        Course get_return_object() { return Course(Handle::from_promise(*this)); }
        Wait initial_suspend() noexcept { return {}; }
        Wait final_suspend() noexcept { return {}; }
        void return_void() {}
        void unhandled_exception() { std::terminate(); }
    };

    ~Course() {
        if (handle_) handle_.destroy();
    }
    Course(Course&& other) noexcept : handle_(std::exchange(other.handle_, {})) {}
    Course(const Course&) = delete;
    Course& operator=(const Course&) = delete;

    /// Continues to the next wait; false once nothing is left to do.
    bool resume() {
        handle_.resume();
        return !handle_.done();
    }

  private:
    using Handle = std::coroutine_handle<promise_type>;
    explicit Course(Handle handle) : handle_(handle) {}

    Handle handle_;
};

}  // namespace holdfast::sim
