// A sample of the runs with continuous backups: each engine, with and without `before_signing`.
#include <gtest/gtest.h>

#include "sim/combined/combined_run.h"

namespace holdfast::sim {
namespace {

TEST(ContinuousBackups, KeepEachConfirmedBlockAndCreateNoDebt) {
    std::set<std::string> reached;
    for (const uint64_t seed :
         {2'000'017U, 2'000'021U, 2'000'027U, 2'000'028U, 2'000'031U, 2'000'038U}) {
        const Outcome outcome = run_combination(seed);
        ASSERT_TRUE(outcome.violations.empty())
            << "seed " << seed << ": " << outcome.violations.front().checker << ": "
            << outcome.violations.front().what;
        for (const auto& [situation, count] : outcome.faults) reached.insert(situation);
    }
    for (const char* situation :
         {"segment found again", "segment of an earlier boot", "tail followed a recovery",
          "tail needed a base", "restart without a debt"})
        EXPECT_TRUE(reached.contains(situation)) << situation;
}

}  // namespace
}  // namespace holdfast::sim
