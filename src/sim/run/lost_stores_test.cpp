// Members lose their stores, a few seeds for each engine; HOLDFAST_DRILL_SEEDS=1000 for more.
#include "sim/run/lost_stores.h"

#include <cstdlib>

#include <gtest/gtest.h>

namespace holdfast::sim {
namespace {

class ReplacedStores : public ::testing::TestWithParam<std::string> {};

TEST_P(ReplacedStores, TheLedgerResumesWithoutApprovalsAndNeverForks) {
    const char* wanted = std::getenv("HOLDFAST_DRILL_SEEDS");
    const uint64_t seeds = wanted == nullptr ? 12 : std::stoull(wanted);
    uint64_t pruned = 0, recovered = 0;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        const LostStoresOutcome outcome = run_lost_stores(GetParam(), seed);
        EXPECT_EQ(outcome.violation, "") << "seed " << seed << ": " << outcome.story;
        pruned += outcome.beside_pruned_journals;
        recovered += outcome.after_recoveries;
    }
    EXPECT_GT(pruned, 0U);
    EXPECT_GT(recovered, 0U);
}

INSTANTIATE_TEST_SUITE_P(Engines, ReplacedStores, ::testing::Values("raft", "paxos", "bft"),
                         [](const auto& info) { return info.param; });

}  // namespace
}  // namespace holdfast::sim
