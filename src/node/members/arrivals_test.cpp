// A member to be follows, says that it has come, and counts from then on.
#include "ledger/contracts/members/validators.h"
#include "ledger/contracts/staking/staking.h"
#include "node/testing/cluster_test.h"

namespace holdfast::node {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class ArrivalsNodeTest : public NodeTest {
  protected:
    /// Three members run, and their operators have decided on a fourth.
    void decide(bool has_accounts = true) {
        make(3, [](chain::Genesis& genesis) { genesis.rules = chain::newest_rules; });
        machines_.push_back(std::make_unique<Machine>(genesis_, 4, wire_, clock_));
        if (has_accounts)
            for (auto& one : machines_)
                one->report_key = account_key(static_cast<uint8_t>(one->id));
        for (const uint64_t id : {1U, 2U, 3U}) machine(id).start();
        const Bytes call = ledger::encode_add_member(member(4));
        for (const uint64_t id : {1U, 2U}) {
            EXPECT_TRUE(machine(1).node->submit(make_transaction(
                static_cast<uint8_t>(id), 0, ledger::validators_address(), 0, call)));
            run_until_idle();
        }
        ASSERT_EQ(machine(1).followers.size(), 1U);
    }
    size_t members() { return machine(1).node->members().members.size(); }
};

TEST_F(ArrivalsNodeTest, WhoNeverComesNeverCounts) {
    decide();
    pass(60s);
    EXPECT_EQ(members(), 3U);
}

TEST_F(ArrivalsNodeTest, WhoComesCountsOnceItHasCaughtUp) {
    decide();
    machine(4).start();
    pass(20s);
    EXPECT_EQ(members(), 4U);
    EXPECT_TRUE(machine(4).node->members().find(NodeId(4)));
    EXPECT_EQ(machine(1).status().counters.transactions_executed, 3U) << "brought once";
}

TEST_F(ArrivalsNodeTest, WithoutAnyonesAccountNothingIsBrought) {
    decide(false);
    machine(4).start();
    pass(30s);
    EXPECT_EQ(members(), 3U);
    machine(4).crash();
    machine(4).report_key = account_key(3);
    machine(4).start();
    pass(30s);
    EXPECT_EQ(members(), 4U) << "its own account will do";
}

/// Three seats by stake and room for a fourth.
class StakeArrivalsNodeTest : public NodeTest {
  protected:
    void make_ledger() {
        make(3, [](chain::Genesis& genesis) {
            genesis.rules = chain::newest_rules;
            genesis.engine = chain::EngineKind::bft;
            genesis.bft.policy = chain::Policy::pos;
            genesis.bft.epoch_blocks = 8;
            genesis.bft.missed_per_mille = 1000;
        });
        machines_.push_back(std::make_unique<Machine>(genesis_, 4, wire_, clock_));
        machine(2).report_key = account_key(2);  // the others, and the newcomer, cannot pay
        for (const uint64_t id : {1U, 2U, 3U}) machine(id).start();
        const chain::Member four = member(4);
        const Bytes call =
            ledger::encode_bond(four.id, four.voting_key, four.transport_key, four.endpoint);
        ASSERT_TRUE(machine(1).node->submit(
            make_transaction(4, 0, ledger::staking_address(), 1'000'000'000'000'000'000, call)));
        run_until_idle();
        ASSERT_EQ(machine(1).followers.size(), 1U);
    }
    size_t members() { return machine(1).node->members().members.size(); }
};

TEST_F(StakeArrivalsNodeTest, ASeatWaitsForTheNodeAndAMemberPays) {
    make_ledger();
    pass(60s);
    EXPECT_EQ(members(), 3U);
    machine(4).start();
    pass(30s);
    EXPECT_EQ(members(), 4U);
    EXPECT_EQ(machine(1).status().counters.transactions_executed, 2U) << "brought once";
}

}  // namespace
}  // namespace holdfast::node
