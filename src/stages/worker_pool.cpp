// A caller waits only for parts that are running, never for a free thread. So nested calls cannot
// block each other, and on a busy machine the caller simply does all parts itself.
#include "stages/worker_pool.h"

#include <algorithm>
#include <atomic>

#include "stages/stages.h"

namespace holdfast::stages {

struct WorkerPool::Split {
    const Part& part;
    size_t count = 0;
    std::atomic<size_t> next = 0;
    // Once it is offered, the pool's mutex guards these.
    Time longest{};
    size_t helpers = 0;
    std::condition_variable done{};

    [[nodiscard]] bool has_more_than(size_t parts) const { return next + parts < count; }
    /// Does parts until none is left to start. Returns the length of the longest.
    Time work() {
        Time longest_here{};
        for (size_t index = next++; index < count; index = next++) {
            const Job job(Stage::hash);
            part(index);
            longest_here = std::max(longest_here, Job::length());
        }
        return longest_here;
    }
};

WorkerPool::WorkerPool(size_t helpers) {
    while (threads_.size() < helpers) threads_.emplace_back([this] { help(); });
}

WorkerPool::~WorkerPool() {
    {
        const MutexLock lock(mutex_);
        stopping_ = true;
    }
    wake_.notify_all();
    for (std::thread& thread : threads_) thread.join();
}

void WorkerPool::for_each(size_t count, const Part& part) {
    Split split{.part = part, .count = count};
    if (count <= 1 || threads_.empty())
        split.longest = split.work();
    else
        share(split);
    Job::add_awaited(split.longest);
}

void WorkerPool::share(Split& split) {
    UniqueLock lock(mutex_);
    offered_.push_back(&split);
    lock.unlock();
    wake_.notify_one();
    const Time longest = split.work();
    lock.lock();
    std::erase(offered_, &split);
    split.done.wait(lock.native(), [&] { return split.helpers == 0; });
    split.longest = std::max(split.longest, longest);
}

void WorkerPool::help() {
    begin_thread("hash", Stage::hash);
    UniqueLock lock(mutex_);
    while (!stopping_) {
        if (offered_.empty()) {
            wake_.wait(lock.native());
            continue;
        }
        Split& split = *offered_.front();
        const size_t others = offered_.size() - 1;
        ++split.helpers;
        lock.unlock();
        // Each helper wakes two more, so the caller pays for one wake-up, however many cores help.
        if (split.has_more_than(1) || others > 0) wake_.notify_one();
        if (split.has_more_than(2)) wake_.notify_one();
        const Time longest = split.work();
        lock.lock();
        std::erase(offered_, &split);
        split.longest = std::max(split.longest, longest);
        // Under the lock: the split ends as soon as its caller sees this.
        if (--split.helpers == 0) split.done.notify_one();
    }
}

}  // namespace holdfast::stages
