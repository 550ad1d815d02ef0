// From rules 6 on, a candidate gets a seat only after its node has arrived, and short absences cost
// no seat.
#include <gtest/gtest.h>

#include "ledger/contracts/faults/duty.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/own_member.h"
#include "ledger/queries/followers.h"
#include "ledger/testing/candidate_arrivals.h"
#include "ledger/testing/golden_test.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

chain::Genesis grace_genesis(chain::Policy policy) {
    chain::Genesis genesis = epoch_genesis(policy);
    genesis.rules = {6};
    genesis.bft.committee_max = 5;
    return genesis;
}

bool is_expected(const EpochChain& chain, uint64_t id) {
    return expected_member(chain.chain.reader(), chain.chain.genesis(), NodeId(id)).has_value();
}

class GracePeriodTest : public ::testing::TestWithParam<chain::Policy> {
  protected:
    [[nodiscard]] bool is_pos() const { return GetParam() == chain::Policy::pos; }
    /// Runs `epochs` epochs with a block every five seconds. `silent` misses its turns.
    void live(uint64_t epochs, const std::set<uint64_t>& silent = {}) {
        chain.between_ms = 4'500;
        for (uint64_t i = 0; i < epochs; ++i) chain.end_epoch(silent);
        chain.between_ms = 0;
    }
    EpochChain chain{grace_genesis(GetParam())};
};

TEST_P(GracePeriodTest, ASeatWaitsForTheNode) {
    ASSERT_TRUE(chain.stake(5, bond_of(5), ether * U256(40)));
    EXPECT_TRUE(is_expected(chain, 5));
    const auto expected = chain.view(validators_address(), encode_expected_call());
    EXPECT_EQ(expected.at(2), U256(1)) << "one member";
    chain.end_epochs(3);
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4})) << "it never came";
    EXPECT_EQ(chain.reason(0, validators_address(), arrival_of(chain, 5, member_key(6))),
              "not signed by the member");
    ASSERT_TRUE(arrive(chain, 5)) << "any account can send it";
    EXPECT_FALSE(is_expected(chain, 5));
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4})) << "not before the end of the epoch";
    EXPECT_EQ(chain.reason(0, validators_address(), arrival_of(chain, 5, member_key(5))),
              "no such member is expected");
    chain.end_epoch();
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4, 5}));
    chain.chain.expect_sound();
}

TEST_P(GracePeriodTest, OnlyANewWordOfTheNodeCounts) {
    ASSERT_TRUE(chain.stake(5, bond_of(5), ether));
    ASSERT_TRUE(arrive(chain, 5));
    const Bytes old_arrival = arrival_of(chain, 5, member_key(5));
    const crypto::NodeKey voting = member_key(105), transport = member_key(205);
    const auto change_to = [&](const crypto::NodeKey& one, const crypto::NodeKey& other) {
        return chain.call(5, validators_address(),
                          encode_change_keys({.id = NodeId(5),
                                              .voting_key = one.public_key(),
                                              .transport_key = other.public_key()},
                                             chain::prove_keys(NodeId(5), one, other)));
    };
    ASSERT_TRUE(change_to(voting, transport));
    EXPECT_EQ(chain.reason(0, validators_address(), old_arrival), "signed before it was expected");
    chain.next();
    EXPECT_TRUE(chain.call(0, validators_address(), arrival_of(chain, 5, voting)));
}

// Their proposals come too late, but their votes in time: otherwise there would be no blocks.
TEST_P(GracePeriodTest, ASlowNetworkCostsNoMemberASeat) {
    ASSERT_TRUE(chain.stake(5, bond_of(5), ether));
    ASSERT_TRUE(arrive(chain, 5));
    chain.end_epoch();
    ASSERT_EQ(chain.ids(), (Ids{1, 2, 3, 4, 5}));
    live(15, {1, 2, 3});
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4, 5}));
}

TEST_P(GracePeriodTest, OtherKeysHaveToArriveWithoutASeatOnly) {
    ASSERT_TRUE(chain.stake(5, bond_of(5), ether));
    ASSERT_TRUE(arrive(chain, 5));
    const auto change = [&](uint64_t id) {
        const crypto::NodeKey voting = member_key(100 + id), transport = member_key(200 + id);
        return encode_change_keys({.id = NodeId(id),
                                   .voting_key = voting.public_key(),
                                   .transport_key = transport.public_key()},
                                  chain::prove_keys(NodeId(id), voting, transport));
    };
    ASSERT_TRUE(chain.call(5, validators_address(), change(5)));
    ASSERT_TRUE(chain.call(1, validators_address(), change(1)));
    EXPECT_TRUE(is_expected(chain, 5));
    EXPECT_FALSE(is_expected(chain, 1));
    chain.end_epochs(2);
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4}));
    ASSERT_TRUE(chain.call(0, validators_address(), arrival_of(chain, 5, member_key(105))));
    chain.end_epoch();
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4, 5}));
}

TEST_P(GracePeriodTest, SecondsAreNoAbsenceHoweverManyEpochsTheyTake) {
    for (int epoch = 0; epoch < 40; ++epoch) chain.end_epoch({2});  // half a second a block
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4}));
    chain.end_epochs(1);  // it is back, so the count starts again from zero
    for (int epoch = 0; epoch < 40; ++epoch) chain.end_epoch({2});
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4}));
}

TEST_P(GracePeriodTest, TheOnlyTurnOfAnEpochIsNotEnough) {
    // It has one of 23 turns, and a missed one counts for at most 20 seconds.
    for (const uint64_t id : Ids{1, 2, 3})
        ASSERT_TRUE(chain.stake(id, encode_bond_more(NodeId(id)), ether * U256(6)));
    chain.between_ms = 60'000;
    for (uint64_t epochs = 0; epochs < 5; ++epochs) chain.end_epoch({4});
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4}));
}

TEST_P(GracePeriodTest, WhoIsGoneLosesItsSeat) {
    if (!is_pos()) {  // it loses its seat only to a standby
        ASSERT_TRUE(chain.stake(5, bond_of(5), ether));
        ASSERT_TRUE(arrive(chain, 5));
        ASSERT_TRUE(chain.stake(6, bond_of(6), ether));
        ASSERT_TRUE(arrive(chain, 6));
        chain.end_epoch();
        ASSERT_EQ(chain.ids(), (Ids{1, 2, 3, 4, 5}));
    }
    live(4, {2});
    EXPECT_TRUE(chain.chain.ledger().members().find(NodeId(2))) << "eighty seconds";
    live(9, {2});
    EXPECT_FALSE(chain.chain.ledger().members().find(NodeId(2)));
    const auto candidate = chain.view(staking_address(), encode_candidate_call(NodeId(2)));
    EXPECT_EQ(candidate.at(5), U256(is_pos() ? 1 : 0)) << "jailed";
    chain.end_epochs(3);
    EXPECT_FALSE(chain.chain.ledger().members().find(NodeId(2))) << "it is still away";
    if (is_pos()) {
        EXPECT_FALSE(is_expected(chain, 2)) << "first it has to leave jail";
        ASSERT_TRUE(chain.stake(2, encode_unjail(NodeId(2))));
    }
    EXPECT_TRUE(is_expected(chain, 2));
    ASSERT_TRUE(arrive(chain, 2));
    chain.end_epoch();
    EXPECT_TRUE(chain.chain.ledger().members().find(NodeId(2)));
    chain.chain.expect_sound();
}

TEST_P(GracePeriodTest, AStandstillIsNobodysSilence) {
    chain.end_epoch();
    chain.late_ms += 3'600'000;
    chain.end_epoch({2});
    chain.end_epoch({2});
    EXPECT_EQ(chain.ids(), (Ids{1, 2, 3, 4})) << "an hour without blocks, then some seconds";
}

TEST(Pools, StartAgainOnceTheyHaveLostEverything) {
    for (const uint64_t rules : {5U, 6U}) {
        chain::Genesis genesis = grace_genesis(chain::Policy::dpos);
        genesis.rules = {rules};
        genesis.bft.slash_per_mille = 1000;
        EpochChain chain(genesis);
        ASSERT_TRUE(chain.stake(7, encode_delegate(NodeId(2)), ether));
        ASSERT_TRUE(chain.accuse(1, chain.lie(2, 0)));
        const bool restarts = rules == 6;
        EXPECT_EQ(chain.stake(8, encode_delegate(NodeId(2)), ether * U256(3)), restarts);
        EXPECT_EQ(chain.stake_of(2), restarts ? ether * U256(3) : U256{});
        EXPECT_EQ(chain.worth(2, 7), U256{}) << "what was slashed does not come back";
        EXPECT_EQ(chain.worth(2, 8), restarts ? ether * U256(3) : U256{});
        EXPECT_EQ(chain.stake(8, encode_undelegate(NodeId(2), ether)), restarts);
        chain.chain.expect_sound();
    }
}

INSTANTIATE_TEST_SUITE_P(Each, GracePeriodTest,
                         ::testing::Values(chain::Policy::pos, chain::Policy::dpos),
                         [](const auto& each) { return std::string(to_string(each.param)); });

/// Golden results of rules 6.
std::string run_fixed_stakes(chain::Policy policy) {
    EpochChain chain(grace_genesis(policy));
    std::string text = fmt::format("policy {}\n", to_string(policy));
    const auto note = [&](bool done) {
        EXPECT_TRUE(done);
        text += describe_block(chain.last.block);
    };
    note(chain.stake(5, bond_of(5), ether * U256(3)));
    note(arrive(chain, 5));
    chain.between_ms = 20'000;
    for (int epoch = 0; epoch < 10; ++epoch) {
        chain.end_epoch({2});
        text += describe_block(chain.last.block);
    }
    return text;
}

TEST(Golden, TheFixedStakesHaveTheirHashes) {
    expect_golden("golden_stakes.txt",
                  run_fixed_stakes(chain::Policy::pos) + run_fixed_stakes(chain::Policy::dpos));
}

}  // namespace
}  // namespace holdfast::ledger
