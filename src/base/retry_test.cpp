// Delays between tries.
#include "base/retry.h"

#include <gtest/gtest.h>

namespace holdfast {
namespace {

TEST(Retry, DoublesUpToItsCapWithJitter) {
    Retry retry({.first = 100us, .cap = 1000us}, 7);
    for (const int whole : {100, 200, 400, 800, 1000, 1000}) {
        const Duration delay = retry.next();
        EXPECT_LE(delay, Duration{whole});
        EXPECT_GE(delay, Duration{whole / 2});
    }
    retry.reset();
    EXPECT_LE(retry.next(), 100us);
}

TEST(Retry, TwoThatFailTogetherDoNotTryTogether) {
    Retry a({.first = 1s, .cap = 1s}, 1), b({.first = 1s, .cap = 1s}, 2);
    EXPECT_NE(a.next(), b.next());
}

TEST(Retry, TheDeadAreTriedSeldomUntilTheyRespond) {
    Retry retry({.first = 1ms, .cap = 4ms, .failures_max = 10, .dead = 1s}, 7);
    for (int i = 0; i < 10; ++i) EXPECT_LE(retry.next(), 4ms);
    EXPECT_FALSE(retry.is_broken());
    EXPECT_GE(retry.next(), 500ms);
    EXPECT_TRUE(retry.is_broken());
    retry.reset();
    EXPECT_LE(retry.next(), 1ms);
}

}  // namespace
}  // namespace holdfast
