// Cursors, the limit of memory, and rest while no page asks.
#include "app/lab/run_log.h"

#include <future>

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

std::vector<int64_t> numbers_in(const std::string& response) {
    std::vector<int64_t> numbers;
    const auto run = boost::json::parse(response);
    for (const auto& event : run.at("events").as_array())
        numbers.push_back(event.at("n").as_int64());
    return numbers;
}

TEST(RunLog, RespondsInPartsAfterACursor) {
    RunLog log({}, {.response_events_max = 2});
    for (const int n : {0, 1, 2}) log.add({{"n", n}});
    EXPECT_EQ(numbers_in(log.read(0)), (std::vector<int64_t>{0, 1}));
    EXPECT_TRUE(log.read(0).contains(R"("next":2,"more":true)"));
    EXPECT_EQ(numbers_in(log.read(2)), (std::vector<int64_t>{2}));
    EXPECT_TRUE(log.read(UINT64_MAX).contains(R"("next":3,"more":false)"));
}

TEST(RunLog, KeepsStatesBeyondItsLimitAndRepeatsNone) {
    RunLog log({}, {.events_max = 2});
    log.add({{"n", 1}}, "z");
    log.add({{"n", 2}}, "z");
    log.add({{"n", 3}});
    log.add({{"n", 4}}, "a");
    log.add({{"n", 5}});
    log.add({{"n", 2}}, "z");
    log.add({{"n", 6}});
    EXPECT_EQ(numbers_in(log.read(0)), (std::vector<int64_t>{2, 4, 5, 6}));
    EXPECT_EQ(numbers_in(log.read(2)), (std::vector<int64_t>{4, 5, 6}));
}

TEST(RunLog, ThreadsRestUntilAPageSendsARequest) {
    RunLog log({}, {.rest_after = std::chrono::hours(1)});
    auto turn = std::async(std::launch::async, [&] { return log.wait_turn({}); });
    EXPECT_EQ(turn.wait_for(std::chrono::milliseconds(50)), std::future_status::timeout);
    log.read(0);
    EXPECT_TRUE(turn.get());
    log.close();
    EXPECT_FALSE(log.wait_turn(std::chrono::hours(1)));
}

TEST(RunLog, ThreadsRestAgainAfterTheLastPage) {
    RunLog log({}, {.rest_after = std::chrono::milliseconds(1)});
    log.read(0);
    auto turn =
        std::async(std::launch::async, [&] { return log.wait_turn(std::chrono::milliseconds(5)); });
    EXPECT_EQ(turn.wait_for(std::chrono::milliseconds(50)), std::future_status::timeout);
    log.close();
    EXPECT_FALSE(turn.get());
    EXPECT_TRUE(log.read(0).contains(R"({"type":"rest","on":true)"));
}

}  // namespace
}  // namespace holdfast::app
