// The drill of a lost quorum, a few seeds for each engine; HOLDFAST_DRILL_SEEDS=1000 for more.
#include "sim/run/drill.h"

#include <cstdlib>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace holdfast::sim {
namespace {

class LostQuorum : public ::testing::TestWithParam<std::string> {};

TEST_P(LostQuorum, TheLedgerKeepsWorking) {
    const char* wanted = std::getenv("HOLDFAST_DRILL_SEEDS");
    const uint64_t seeds = wanted == nullptr ? 12 : std::stoull(wanted);
    uint64_t tail = 0, diverged = 0, broken = 0, across_epochs = 0;
    for (uint64_t seed = 1; seed <= seeds && broken < 10; ++seed) {
        const DrillOutcome outcome = run_drill(GetParam(), seed);
        if (!outcome.violation.empty()) ++broken;
        EXPECT_EQ(outcome.violation, "") << "seed " << seed << ": " << outcome.story;
        tail += outcome.tail;
        across_epochs += outcome.tails_across_epochs;
        diverged += outcome.diverged;
    }
    EXPECT_EQ(across_epochs > 0, GetParam() == "bft") << "recoveries across an epoch's end";
    fmt::print("{}: {} lives, {} payloads found in journals alone, {} nodes had certified more\n",
               GetParam(), seeds, tail, diverged);
}

INSTANTIATE_TEST_SUITE_P(Engines, LostQuorum, ::testing::Values("raft", "paxos", "bft"),
                         [](const auto& info) { return info.param; });

}  // namespace
}  // namespace holdfast::sim
