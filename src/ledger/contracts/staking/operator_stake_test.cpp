// The stake of a replaced operator: nothing is stranded or taken, and no offence goes unpunished.
#include "ledger/contracts/staking/operator_stake.h"

#include "ledger/testing/operator_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;

class OperatorStake : public ::testing::Test {
  protected:
    /// What the account gets, after the time that withdrawals wait.
    U256 withdrawn(uint64_t account) {
        const U256 before = net.balance(staking_address());
        net.stake(account, encode_withdraw(id));
        return before - net.balance(staking_address());
    }
    OperatorChain net{operator_genesis(chain::Policy::dpos)};
    const NodeId id{4};
    const U256 tenth = ether / U256(10), all = U256{} - U256(1);
};

TEST_F(OperatorStake, WithBothKeysStakeAndWithdrawalsMove) {
    ASSERT_TRUE(net.stake(4, encode_bond_more(id), ether));
    ASSERT_TRUE(net.stake(9, encode_delegate(id), ether));
    ASSERT_TRUE(net.stake(4, encode_unbond(id, tenth)));
    ASSERT_TRUE(net.stake(9, encode_unbond(id, tenth)));
    ASSERT_EQ(net.replace(4, 4, 9), "");
    EXPECT_EQ(net.worth(4, 4), U256{});
    EXPECT_EQ(net.worth(4, 9), tenth * U256(28));
    EXPECT_EQ(net.reason(9, staking_address(), encode_redelegate(id, NodeId(1), all)),
              "the operator's own stake does not move");

    ASSERT_TRUE(net.accuse(1, net.lie(4, 0)));
    net.end_epochs(3);
    EXPECT_EQ(withdrawn(4), U256{});
    EXPECT_EQ(withdrawn(9), tenth * U256(18) / U256(10));
    net.chain.expect_sound();
}

TEST_F(OperatorStake, AProposalLeavesTheStakeToTheOldKey) {
    ASSERT_TRUE(net.stake(10, encode_delegate(id), ether));
    ASSERT_EQ(net.decide(net.proposed(4, 9)), "passed");
    EXPECT_EQ(net.worth(4, 9), U256{});
    EXPECT_EQ(net.worth(4, 10), ether);
    EXPECT_EQ(net.stake_of(4), ether);
    EXPECT_EQ(net.reason(4, staking_address(), encode_redelegate(id, NodeId(1), all)),
              "the caller has not so much there");

    // It answers for the offence before, but not for that under the new operator.
    ASSERT_TRUE(net.accuse(1, net.lie(4, 0)));
    net.end_epoch();
    ASSERT_TRUE(net.accuse(9, net.lie(4, 1)));
    net.end_epochs(2);
    EXPECT_EQ(withdrawn(9), U256{});
    EXPECT_EQ(withdrawn(4), tenth * U256(9));
    net.chain.expect_sound();
}

TEST_F(OperatorStake, TheNewOperatorKeepsTheSeatByBonding) {
    ASSERT_EQ(net.decide(net.proposed(4, 9)), "passed");
    net.end_epoch();
    EXPECT_EQ(net.ids(), (Ids{1, 2, 3}));
    ASSERT_TRUE(net.stake(9, encode_bond_more(id), ether));
    net.end_epoch();
    ASSERT_EQ(net.ids(), (Ids{1, 2, 3, 4}));
    EXPECT_EQ(net.seated(4), account_address(9));
}

}  // namespace
}  // namespace holdfast::ledger
