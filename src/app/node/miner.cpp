// Threads that try a few nonces at a time, so that they notice a new job or a stop at once.
#include "app/node/miner.h"

#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include "consensus/proof_of_work.h"

namespace holdfast::app {
namespace {

constexpr int priority_lowest = 19;
constexpr std::chrono::milliseconds slice{20};  ///< how often a miner with a speed limit wakes

}  // namespace

ThreadMiner::ThreadMiner(const Limits& limits, Post post)
    : limits_(limits), post_(std::move(post)) {
    limits_.threads = std::max<size_t>(limits_.threads, 1);
    for (uint64_t i = 0; i < limits_.threads; ++i) threads_.emplace_back([this, i] { work(i); });
}

ThreadMiner::~ThreadMiner() {
    {
        const MutexLock lock(mutex_);
        ending_ = true;
    }
    replace(nullptr);
    for (std::thread& thread : threads_) thread.join();
}

void ThreadMiner::seek(Bytes header, const std::array<uint8_t, 32>& target,
                       std::function<void(uint64_t)> found) {
    replace(std::make_shared<const Job>(Job{std::move(header), target, std::move(found)}));
}

void ThreadMiner::stop() {
    replace(nullptr);
}

void ThreadMiner::replace(std::shared_ptr<const Job> job) {
    {
        const MutexLock lock(mutex_);
        job_ = std::move(job);
        ++number_;
    }
    wake_.notify_all();
}

void ThreadMiner::work(uint64_t thread) {
    ::pthread_setname_np(::pthread_self(), "miner");
    // Linux has a priority for each thread. If it cannot be set, others only wait longer. With a
    // speed limit, a miner takes little, and at the lowest priority it might get nothing.
    if (limits_.hashes_per_second_max == 0)
        ::setpriority(PRIO_PROCESS, 0, priority_lowest);  // on Linux: of this thread
    uint64_t done = 0;
    while (true) {
        UniqueLock lock(mutex_);
        wake_.wait(lock.native(), [&]() REQUIRES(mutex_) {
            return ending_ || (job_ != nullptr && number_ != done);
        });
        if (ending_) return;
        const std::shared_ptr<const Job> job = job_;
        done = number_;
        lock.unlock();
        search(*job, done, thread);
    }
}

void ThreadMiner::search(const Job& job, uint64_t number, uint64_t thread) {
    constexpr unsigned nonces_of_a_thread_bits = 40;  // days of work on a header that lives seconds
    uint64_t low = thread << nonces_of_a_thread_bits;
    Bytes header = job.header;
    const uint64_t allowed = limits_.hashes_per_second_max;
    Clock::time_point next = Clock::now();
    uint64_t in_slice = 0;
    while (is_current(number)) {
        const auto nonce = consensus::find_nonce_above(header, job.target, low++);
        hashes_.fetch_add(consensus::nonces_together, std::memory_order_relaxed);
        if (nonce) {
            const MutexLock lock(mutex_);
            if (!is_current(number)) return;
            // If several threads find a nonce, the first one counts.
            job_ = nullptr;
            ++number_;
            post_([found = job.found, nonce = *nonce] { found(nonce); });
            return;
        }
        if (allowed == 0) continue;
        in_slice += consensus::nonces_together * limits_.threads;
        const std::chrono::duration<double> took(static_cast<double>(in_slice) /
                                                 static_cast<double>(allowed));
        if (took < slice) continue;
        next += std::chrono::duration_cast<Clock::duration>(took);
        in_slice = 0;
        rest_until(next, number);
    }
}

void ThreadMiner::rest_until(Clock::time_point until, uint64_t number) {
    UniqueLock lock(mutex_);
    wake_.wait_until(lock.native(), until, [&] { return !is_current(number); });
}

}  // namespace holdfast::app
