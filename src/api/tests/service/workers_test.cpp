// Which work gets a thread.
#include <future>
#include <mutex>
#include <tuple>

#include <gtest/gtest.h>

#include "api/service/loop.h"

namespace holdfast::api {
namespace {

constexpr std::chrono::seconds worker_timeout{60};  // a test that passes never waits for it

TEST(Workers, ShortReadsDoNotWaitForLongOnes) {
    std::promise<void> end;
    const std::shared_future<void> until = end.get_future().share();
    std::promise<void> read, recovered;
    std::promise<void> begun;
    std::once_flag first;
    Workers workers(3);
    const auto long_read = [&, until] {
        std::call_once(first, [&] { begun.set_value(); });
        until.wait();
    };
    for (int i = 0; i < 20; ++i) ASSERT_TRUE(workers.run(Work::long_read, long_read));
    begun.get_future().wait();
    ASSERT_TRUE(workers.run(Work::read, [&] { read.set_value(); }));
    EXPECT_EQ(read.get_future().wait_for(worker_timeout), std::future_status::ready);
    ASSERT_TRUE(workers.run(Work::recover, [&] { recovered.set_value(); }));
    EXPECT_EQ(recovered.get_future().wait_for(worker_timeout), std::future_status::ready);
    EXPECT_EQ(workers.queued(Work::long_read), 19U);
    end.set_value();
}

TEST(Workers, LongReadsHaveTheirTurnAmongShortOnes) {
    std::atomic<bool> is_done = false;
    std::promise<void> read_long;
    std::function<void()> again;  // before the workers, which copy it until they end
    Workers workers(3);
    again = [&] {
        if (!is_done) std::ignore = workers.run(Work::read, again);
    };
    for (int i = 0; i < 4; ++i) ASSERT_TRUE(workers.run(Work::read, again));
    ASSERT_TRUE(workers.run(Work::long_read, [&] { read_long.set_value(); }));
    EXPECT_EQ(read_long.get_future().wait_for(worker_timeout), std::future_status::ready);
    is_done = true;
}

}  // namespace
}  // namespace holdfast::api
