// Time counts for the innermost job, and a pool does each part once. The tests use processor time,
// which other work on the machine does not change.
#include "stages/stages.h"

#include <ctime>
#include <latch>

#include <gtest/gtest.h>

#include "stages/worker_pool.h"

namespace holdfast::stages {
namespace {

using namespace std::chrono_literals;

Time thread_time() {
    timespec time{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return std::chrono::seconds(time.tv_sec) + Time(time.tv_nsec);
}

/// A little longer, because the meter may estimate some microseconds.
void compute_for(Time time) {
    const Time until = thread_time() + time + 400us;
    while (thread_time() < until) {
    }
}

class Stages : public testing::Test {
  protected:
    /// Since the start of the test.
    Usage used(Stage stage) {
        const auto index = static_cast<size_t>(stage);
        Usage now = usage()[index];
        now.time -= before_[index].time;
        now.awaited -= before_[index].awaited;
        now.jobs -= before_[index].jobs;
        return now;
    }

  private:
    std::vector<Usage> before_ = usage();
};

TEST_F(Stages, AJobInsideAnotherCountsOnlyForItself) {
    const Time start = thread_time();
    {
        const Job outer(Stage::journal);
        compute_for(1ms);
        const Job inner(Stage::core);
        compute_for(5ms);
    }
    const Time both = thread_time() - start;
    EXPECT_GE(used(Stage::core).time, 5ms);
    EXPECT_GE(used(Stage::core).longest_job, 5ms);
    EXPECT_GE(used(Stage::journal).time, 1ms);
    EXPECT_LE(used(Stage::journal).time, both - 5ms);
    EXPECT_EQ(used(Stage::journal).jobs, 1U);
}

TEST_F(Stages, AThreadWithoutJobsCountsWhileItRunsAndAfterwards) {
    std::latch has_worked(1), was_read(1);
    std::thread thread([&] {
        begin_thread("net", Stage::net);
        compute_for(2ms);
        has_worked.count_down();
        was_read.wait();
        compute_for(2ms);
    });
    has_worked.wait();
    EXPECT_GE(used(Stage::net).time, 2ms);
    EXPECT_EQ(used(Stage::net).threads, 1U);
    was_read.count_down();
    thread.join();
    EXPECT_GE(used(Stage::net).time, 4ms);
    EXPECT_EQ(used(Stage::net).threads, 0U);
}

TEST_F(Stages, ShortJobsCountNoMoreThanTheirThreadHasUsed) {
    Time all{};
    std::thread([&] {
        begin_thread("net", Stage::net);
        for (int round = 0; round < 100; ++round) {
            const Job job(Stage::core);
            std::this_thread::sleep_for(100us);
        }
        compute_for(2ms);
        all = thread_time();
    }).join();
    const Time counted = used(Stage::core).time + used(Stage::net).time;
    EXPECT_GE(counted, all);
    EXPECT_LT(counted, all + 1ms) << "the jobs have slept for 10 ms";
    EXPECT_EQ(used(Stage::core).jobs, 100U);
}

TEST_F(Stages, TheRestOfTheProcessCountsAsOther) {
    std::thread([] { compute_for(3ms); }).join();
    EXPECT_GE(used(Stage::other).time, 2ms);
}

TEST_F(Stages, ASplitJobAwaitsItsLongestChainOfParts) {
    WorkerPool pool(0);
    const Job job(Stage::execute);
    pool.for_each(2, [&](size_t) {
        compute_for(1ms);
        pool.for_each(3, [](size_t) { compute_for(1ms); });
    });
    EXPECT_GE(used(Stage::hash).time, 8ms);
    EXPECT_GE(used(Stage::execute).awaited, 2ms);
    EXPECT_LE(used(Stage::execute).awaited, used(Stage::hash).time - 6ms);
}

TEST(WorkerPool, AllThreadsHelp) {
    constexpr size_t threads = 8;
    WorkerPool pool(threads - 1);
    for (int round = 0; round < 20; ++round) {
        std::latch flat(threads), nested(threads - 2);
        pool.for_each(threads, [&](size_t) { flat.arrive_and_wait(); });
        // Fewer: if helpers take both outer parts, the first caller only waits.
        pool.for_each(2, [&](size_t) {
            pool.for_each(threads / 2 - 1, [&](size_t) { nested.arrive_and_wait(); });
        });
    }
}

TEST(WorkerPool, DoesEachPartOnceForSeveralCallers) {
    for (const size_t helpers : {0U, 1U, 15U}) {
        WorkerPool pool(helpers);
        const auto call = [&] {
            for (size_t count = 0; count < 30; ++count) {
                std::vector<int> done(count * count);
                pool.for_each(count, [&](size_t row) {
                    pool.for_each(count, [&](size_t column) { ++done[row * count + column]; });
                });
                EXPECT_EQ(done, std::vector<int>(count * count, 1));
            }
        };
        const std::jthread first(call), second(call);
    }
}

}  // namespace
}  // namespace holdfast::stages
