// Each thread takes the next job when it is free, so jobs may differ in length.
#include "app/backup/all_cores.h"

#include <algorithm>
#include <atomic>
#include <future>
#include <system_error>
#include <thread>
#include <vector>

namespace holdfast::app {

void on_all_cores(size_t count, const std::function<void(size_t)>& job) {
    std::atomic<size_t> next = 0;
    const auto work = [&] {
        for (size_t number = next++; number < count; number = next++) job(number);
    };
    const size_t threads = std::min<size_t>(count, std::thread::hardware_concurrency());
    std::vector<std::future<void>> helpers;  // their destructors wait
    try {
        while (helpers.size() + 1 < threads)
            helpers.push_back(std::async(std::launch::async, work));
    } catch (const std::system_error&) {  // NOLINT(bugprone-empty-catch)
        // No more threads are allowed: the others do all jobs.
    }
    work();
    for (std::future<void>& helper : helpers) helper.get();
}

}  // namespace holdfast::app
