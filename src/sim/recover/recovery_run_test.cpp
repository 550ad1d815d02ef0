// A sample of what `holdfast sim --recoveries --seeds 1000` runs.
#include "sim/recover/recovery_run.h"

#include <set>

#include <gtest/gtest.h>

namespace holdfast::sim {
namespace {

// A rule that holds proves nothing if its situation never came about.
TEST(Recoveries, BreakNoRuleAndReachTheCommonSituations) {
    std::set<std::string> reached;
    for (uint64_t seed = 1; seed <= 40; ++seed) {
        const Outcome outcome = run_recoveries(seed);
        for (const Violation& one : outcome.violations)
            ADD_FAILURE() << "seed " << seed << ": " << one.checker << ": " << one.what;
        for (const auto& [situation, times] : outcome.faults) reached.insert(situation);
    }
    for (const char* situation :
         {"restart", "ledger resumed without a plan", "block that only journals had",
          "blocks lost with all copies", "participants split", "interrupted: collecting",
          "late return of a member that was left out", "plan after an earlier one"})
        EXPECT_TRUE(reached.contains(situation)) << situation;
}

TEST(Recoveries, AreTheSameForTheSameSeed) {
    EXPECT_EQ(run_recoveries(2).trace, run_recoveries(2).trace);
}

}  // namespace
}  // namespace holdfast::sim
