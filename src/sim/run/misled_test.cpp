// Engines whose hosts report random members as silent, at every step.
#include <gtest/gtest.h>

#include "sim/run/world.h"

namespace holdfast::sim {
namespace {

// Turns may be lost, but no promise depends on that, and healed nodes still make progress.
TEST(Misled, NothingButTurnsRestsOnWhoIsTakenForSilent) {
    constexpr uint64_t seeds = 12;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        auto plan = draw_plan({.engine = "bft",
                               .nodes = 4 + seed % 4,
                               .seed = seed,
                               .duration = 20s,
                               .byzantine = std::nullopt,
                               .policy = {},
                               .weight_max = std::nullopt});
        ASSERT_TRUE(plan);
        plan->misled_percent = 100;
        const Outcome outcome = run_plan(*plan, {});
        EXPECT_EQ(outcome.verdict, Verdict::held)
            << "seed " << seed << ": "
            << (outcome.violations.empty() ? "" : outcome.violations.front().what);
    }
}

}  // namespace
}  // namespace holdfast::sim
