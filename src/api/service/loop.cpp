// A few threads and three bounded queues.
#include "api/service/loop.h"

#include <algorithm>

#include "base/check.h"
#include "stages/machine.h"
#include "stages/stages.h"

namespace holdfast::api {

size_t worker_count() {
    constexpr size_t readers_min = 2, readers_max = 16;
    static const size_t cores = stages::usable_cores();
    return std::clamp(cores, readers_min, readers_max) + 1;
}

size_t loop_count() {
    constexpr size_t cores_per_loop = 4, loops_max = 8;
    return std::clamp<size_t>(stages::usable_cores() / cores_per_loop, 1, loops_max);
}

Workers::Workers(size_t count) : readers_max_(count - 1) {
    CHECK(count >= 2, "reads must leave a worker to transactions");
    threads_.reserve(count);
    for (size_t i = 0; i < count; ++i) threads_.emplace_back([this] { loop(); });
}

Workers::~Workers() {
    stop();
}

bool Workers::run(Work kind, std::function<void()> work) {
    bool wake = false;
    {
        const MutexLock lock(mutex_);
        if (stopping_ || queue(kind).size() >= worker_queue_max) return false;
        queue(kind).push_back(std::move(work));
        // Busy workers check again before they sleep; not waking them saves a system call each.
        wake = idle_ > 0;
    }
    if (wake) wake_.notify_one();
    return true;
}

Workers::Queue* Workers::next() {
    Queue& recover = queue(Work::recover);
    Queue& read = queue(Work::read);
    Queue& long_read = queue(Work::long_read);
    const size_t long_max = std::max<size_t>(1, readers_max_ / 2);
    const bool may_read_long = !long_read.empty() && reading_long_ < long_max;
    const bool may_read = reading_ < readers_max_ && (may_read_long || !read.empty());
    // If no read runs, one goes first, or a flood of transactions would block them all.
    if (may_read && (recover.empty() || reading_ == 0)) {
        const bool is_long_due = reading_long_ < reading_ - reading_long_;
        return may_read_long && (read.empty() || is_long_due) ? &long_read : &read;
    }
    return recover.empty() ? nullptr : &recover;
}

void Workers::loop() {
    stages::begin_thread("api worker", stages::Stage::read);
    UniqueLock lock(mutex_);
    while (true) {
        Queue* from = next();
        if (stopping_) return;
        if (from == nullptr) {
            ++idle_;
            wake_.wait(lock.native());
            --idle_;
            continue;
        }
        std::function<void()> work = std::move(from->front());
        from->pop_front();
        const bool reads_long = from == &queue(Work::long_read);
        const bool reads = reads_long || from == &queue(Work::read);
        if (reads) ++reading_;
        if (reads_long) ++reading_long_;
        lock.unlock();
        work();
        work = nullptr;
        lock.lock();
        if (reads) --reading_;
        if (reads_long) --reading_long_;
    }
}

void Workers::stop() {
    {
        const MutexLock lock(mutex_);
        stopping_ = true;
    }
    wake_.notify_all();
    for (std::thread& thread : threads_)
        if (thread.joinable()) thread.join();
    std::array<Queue, 3> forgotten;
    const MutexLock lock(mutex_);
    forgotten.swap(queues_);
}

size_t Workers::queued(Work kind) const {
    const MutexLock lock(mutex_);
    return queues_[static_cast<size_t>(kind)].size();
}

}  // namespace holdfast::api
