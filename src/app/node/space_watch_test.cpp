// The trend shows days in advance when a disk will be full.
#include "app/node/space_watch.h"

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

constexpr uint64_t gigabyte = 1'000'000'000;

TEST(SpaceTrend, ReportsWhenTheDiskWillBeFull) {
    SpaceTrend trend;
    Instant now{1h};
    EXPECT_FALSE(trend.note(now, 100 * gigabyte, gigabyte));
    std::optional<uint64_t> full_in;
    // A gigabyte an hour, with the saw of a store that compacts.
    for (uint64_t minute = 1; minute <= 48 * 60; ++minute) {
        now += 1min;
        const uint64_t saw = minute % 30 * gigabyte / 100;
        full_in = trend.note(now, 100 * gigabyte - minute * gigabyte / 60 - saw, gigabyte);
        EXPECT_EQ(full_in.has_value(), minute >= 10) << minute;
    }
    EXPECT_NEAR(static_cast<double>(*full_in), 51.0 / 24 * day_seconds, day_seconds / 20.0);
}

TEST(SpaceTrend, WhereNothingFillsThereIsNoDay) {
    SpaceTrend trend;
    Instant now{1h};
    for (int i = 0; i < 100; ++i, now += 1min)
        EXPECT_FALSE(trend.note(now, 5 * gigabyte + static_cast<uint64_t>(i), gigabyte));
    EXPECT_EQ(trend.note(now, gigabyte, gigabyte), 0U);
}

}  // namespace
}  // namespace holdfast::app
