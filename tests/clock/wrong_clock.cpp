// Gives a program that it is loaded into (LD_PRELOAD) another time of day: by as many seconds as
// the file WRONG_CLOCK says, a 64-bit number that may change while the program runs. A second such
// number, unless it is 0, stops the clock that measures durations at so many nanoseconds, as in a
// suspended machine. libfaketime does the same, but not beside jemalloc, which asks for the time
// before anything can be looked up.
#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <ctime>

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

namespace {

struct Settings {
    std::atomic<int64_t> seconds_ahead;
    std::atomic<int64_t> stop_at_ns;
};
std::atomic<const Settings*> mapped_settings{nullptr};

__attribute__((constructor)) void open_file() {
    const char* const path = std::getenv("WRONG_CLOCK");
    if (path == nullptr) return;
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) return;
    void* const mapped = mmap(nullptr, sizeof(Settings), PROT_READ, MAP_SHARED, file, 0);
    close(file);
    if (mapped != MAP_FAILED) mapped_settings = static_cast<const Settings*>(mapped);
}

int64_t ahead() {
    const Settings* const settings = mapped_settings;
    return settings == nullptr ? 0 : settings->seconds_ahead.load();
}

void hold_back(timespec& now) {
    constexpr int64_t second_ns = 1'000'000'000;
    const Settings* const settings = mapped_settings;
    const int64_t stop_ns = settings == nullptr ? 0 : settings->stop_at_ns.load();
    if (stop_ns != 0 && (now.tv_sec * second_ns) + now.tv_nsec > stop_ns)
        now = {.tv_sec = stop_ns / second_ns, .tv_nsec = stop_ns % second_ns};
}

timespec time_of_day() {
    timespec now{};
    syscall(SYS_clock_gettime, CLOCK_REALTIME, &now);
    now.tv_sec += ahead();
    return now;
}

}  // namespace

extern "C" {

int clock_gettime(clockid_t clock, timespec* out) noexcept {
    const auto failed = static_cast<int>(syscall(SYS_clock_gettime, clock, out));
    if (failed == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
        out->tv_sec += ahead();
    if (failed == 0 && clock == CLOCK_MONOTONIC) hold_back(*out);
    return failed;
}

int gettimeofday(timeval* out, void* /*zone*/) noexcept {
    const timespec now = time_of_day();
    *out = {.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
    return 0;
}

time_t time(time_t* out) noexcept {
    const timespec now = time_of_day();
    if (out != nullptr) *out = now.tv_sec;
    return now.tv_sec;
}
}
