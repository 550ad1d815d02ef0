// Linked ledgers under faults: money moves between them, and in the end nothing is open.
#include "sim/run/linked.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "sim/plan/linked_plans.h"

namespace holdfast::sim {
namespace {

Outcome linked(std::string_view profile, uint64_t seed, BundleOutcomes* ends = nullptr) {
    const auto plans = draw_linked_plans(
        {.profile = std::string(profile), .seed = seed, .duration = 10s, .load_per_second = 2}, 3);
    EXPECT_TRUE(plans);
    return run_linked(*plans, {}, ends);
}

std::string story_of(const Outcome& outcome) {
    std::string text;
    for (const Violation& violation : outcome.violations)
        text += violation.checker + ": " + violation.what + "\n";
    return text;
}

TEST(Linked, EveryRuleHoldsAndAllComesToRest) {
    BundleOutcomes all;
    constexpr uint64_t with_proof_of_work = 10;  // if it has faults
    for (const std::string_view profile : {"none", "swarm"}) {
        BundleOutcomes ends;
        const Outcome outcome = linked(profile, with_proof_of_work, &ends);
        EXPECT_EQ(story_of(outcome), "") << profile;
        EXPECT_FALSE(outcome.unrecoverable);
        EXPECT_EQ(ends.open, 0U);
        EXPECT_EQ(std::ranges::count(outcome.coverage, "links.paid_with_proof_of_work"),
                  profile == "none" ? 0 : 1);
        all.committed += ends.committed;
        all.aborted += ends.aborted;
    }
    EXPECT_GT(all.committed, 0U);
    EXPECT_GT(all.aborted, 0U);
}

TEST(Linked, MoversBringAllMoneyHome) {
    constexpr uint64_t parts_without_disaster = 3;
    const Outcome outcome = linked("swarm", parts_without_disaster);
    EXPECT_EQ(story_of(outcome), "");
    for (const std::string_view point : {"links.account_moved", "links.relayer_restarted"})
        EXPECT_EQ(std::ranges::count(outcome.coverage, point), 1) << point;
}

TEST(Linked, TheSameSeedIsTheSameRun) {
    EXPECT_EQ(linked("swarm", 2).trace, linked("swarm", 2).trace);
}

}  // namespace
}  // namespace holdfast::sim
