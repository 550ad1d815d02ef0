// A library for LD_PRELOAD that delays each job of a node's thread "execute". The variable
// BENCH_DELAY_FILE names the file of delay_file.h.
//
// The thread reads the clock before and after each job. It also reads it inside of jobs, and while
// it handles events for the core. A delay there would stop the member's votes, which is another
// fault. So only the reading with the fewest callers on the stack is delayed.
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <thread>

#include <dlfcn.h>
#include <pthread.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "delay_file.h"

namespace {

thread_local bool is_executing_thread = false;
thread_local uintptr_t outermost_frame = 0;  ///< the stack grows down

template <typename Function>
Function* original(const char* name) {
    return reinterpret_cast<Function*>(::dlsym(RTLD_NEXT, name));
}

/// Null until this library is initialized. jemalloc reads the clock before, and cannot be called
/// by `dlsym` then.
auto* const read_clock = original<int(clockid_t, timespec*)>("clock_gettime");

}  // namespace

extern "C" int pthread_setname_np(pthread_t thread, const char* name) noexcept {
    if (thread == ::pthread_self()) is_executing_thread = std::string_view(name) == "execute";
    return original<int(pthread_t, const char*)>("pthread_setname_np")(thread, name);
}

extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
    if (read_clock == nullptr) return static_cast<int>(::syscall(SYS_clock_gettime, clock, time));
    const auto frame = reinterpret_cast<uintptr_t>(__builtin_frame_address(0));
    if (is_executing_thread && clock == CLOCK_MONOTONIC && frame >= outermost_frame) {
        outermost_frame = frame;
        if (const char* file = std::getenv("BENCH_DELAY_FILE"))
            std::this_thread::sleep_for(holdfast::bench::take_delay(file));
    }
    return read_clock(clock, time);
}
