// Forecasts use the rule that gives seats.
#include "app/commands/governance/stake_forecast.h"

#include <gtest/gtest.h>

namespace holdfast::app {
namespace {

const U256 one_stake(1'000'000'000'000'000'000);

ledger::Candidates four_founders() {
    ledger::Candidates result;
    for (uint64_t id = 1; id <= 4; ++id)
        result.all.push_back({.member = {.id = NodeId(id)}, .stake = one_stake});
    return result;
}

std::vector<uint64_t> weights_after(const StakeMove& move, const chain::BftParameters& rules) {
    std::vector<uint64_t> weights;
    for (const chain::Member& member : seats_by_stake(moved(four_founders(), move), rules).members)
        weights.push_back(member.weight);
    return weights;
}

using Weights = std::vector<uint64_t>;

TEST(StakeForecast, SeesWhatANewcomerWillWeigh) {
    const StakeMove joins{.from = {}, .to = NodeId(5), .value = U256(5) * one_stake};
    EXPECT_EQ(weights_after(joins, {.policy = chain::Policy::pos}), (Weights{1, 1, 1, 1, 5}));
    EXPECT_EQ(weights_after(joins, {.policy = chain::Policy::dpos}), (Weights{1, 1, 1, 1, 1}));
}

TEST(StakeForecast, GivesNoSeatToNodesThatHaveNotArrived) {
    const StakeMove joins{.from = {}, .to = NodeId(5), .value = U256(5) * one_stake};
    const auto set =
        seats_by_stake(moved(four_founders(), joins), {.policy = chain::Policy::pos}, {NodeId(5)});
    EXPECT_EQ(set.members.size(), 4U);
    EXPECT_EQ(set.find(NodeId(5)), nullptr);
}

TEST(StakeForecast, CountsNodesThatDoNotRunAsAbsent) {
    chain::MemberSet six;
    for (uint64_t id = 1; id <= 6; ++id) six.members.push_back({.id = NodeId(id), .weight = 1});
    EXPECT_EQ(absent_text(six, {}), "");
    EXPECT_EQ(absent_text(six, {NodeId(5)}),
              "until all new nodes (5) have caught up, the ledger can lose none of the others");
    EXPECT_EQ(absent_text(six, {NodeId(5), NodeId(6)}),
              "until all new nodes (5, 6) have caught up, the ledger has no quorum and stops: "
              "start them first");
    six.members.push_back({.id = NodeId(7), .weight = 1});
    EXPECT_EQ(absent_text(six, {NodeId(7)}),
              "until all new nodes (7) have caught up, the ledger can lose any 1 of the others");
}

TEST(StakeForecast, SeesWhoLosesItsSeat) {
    const chain::BftParameters rules{.policy = chain::Policy::pos};
    const U256 all = U256{} - U256(1);
    EXPECT_EQ(weights_after({.from = NodeId(2), .to = {}, .value = all}, rules),
              (Weights{1, 1, 1}));
    EXPECT_EQ(weights_after({.from = NodeId(2), .to = NodeId(3), .value = all}, rules),
              (Weights{1, 2, 1}));
    EXPECT_EQ(weights_after({.from = NodeId(9), .to = {}, .value = all}, rules),
              (Weights{1, 1, 1, 1}));
}

}  // namespace
}  // namespace holdfast::app
