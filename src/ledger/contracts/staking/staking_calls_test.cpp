// The gas, logs, records and payments of each function of the staking and faults contracts.
#include "ledger/contracts/members/own_member.h"
#include "ledger/contracts/staking/stake_pool.h"
#include "ledger/contracts/staking/staking_store.h"
#include "ledger/contracts/view_results.h"
#include "ledger/testing/candidate_arrivals.h"
#include "ledger/testing/traced_calls.h"

namespace holdfast::ledger::staking_calls_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using testing::ether;     // another test of this module has its own

struct StakingCalls : ::testing::Test, TracedChain {
    static chain::Genesis with_delegates() {
        chain::Genesis genesis = under_rules(8, epoch_genesis(chain::Policy::dpos));
        genesis.bft.epoch_blocks = 16;
        return genesis;
    }
    StakingCalls() : TracedChain(with_delegates()) {}
    uint64_t staking(uint64_t from, const Bytes& data, const U256& value = {}) {
        return send(from, staking_address(), data, value);
    }
    static chain::Log logged(std::string_view signature, uint64_t id, uint64_t account,
                             const Words& words = {}) {
        return event(staking_address(), signature, topic_of(id), topic_of_account(account), words);
    }
    Pool leaving(NodeId id, uint64_t of_epoch) {
        const LedgerView reader = chain.reader();
        StateAtHead at(reader);
        return StakingStore(at.state, at.meter).leaving(id, of_epoch);
    }
    const NodeId one{1}, two{2}, five{5};
    const U256 ten = ether * U256(10);
};

TEST_F(StakingCalls, BondAndBondMore) {
    EXPECT_EQ(staking(5, bond_of(5), ten), 81'756U);
    EXPECT_EQ(logs(), Logs{logged("Candidacy(uint64,address,uint256)", 5, 5, {ten})});
    EXPECT_EQ(released, U256{});
    EXPECT_EQ(staking(5, encode_bond_more(five), ether), 21'956U);
    EXPECT_EQ(logs(), Logs{logged("Staked(uint64,address,uint256)", 5, 5, {ether})});
    EXPECT_EQ(staking(0, encode_candidate_call(five)), 3'800U);
    const Candidate shown = read_candidate(output).value();
    EXPECT_EQ(shown.member, make_member(5));
    EXPECT_EQ(shown.stake, ten + ether);
    EXPECT_TRUE(shown.is_listed);
    EXPECT_EQ(refusal(0, staking_address(), encode_candidate_call(NodeId(6))), "no such candidate");
    EXPECT_EQ(staking(0, encode_candidates_call()), 13'200U);
    Ids order;
    const Candidates listed = read_candidates(output).value();
    for (const Candidate& each : listed.all) order.push_back(each.member.id.value);
    EXPECT_EQ(order, (Ids{5, 1, 2, 3, 4}));
}

TEST_F(StakingCalls, RefuseWhatNoCandidateCanTake) {
    const auto why = [&](const Bytes& data, const U256& value = {}) {
        return refusal(5, staking_address(), data, value);
    };
    const U256 least = rules.bft.stake_min;
    EXPECT_EQ(why(bond_of(5), least), "");
    EXPECT_EQ(why(bond_of(5), least - U256(1)), "below the least stake");
    EXPECT_EQ(why(bond_of(0), ten), "id is zero");
    const chain::Member fresh = make_member(5);
    EXPECT_EQ(why(encode_bond(five, fresh.voting_key, make_member(1).voting_key, "a:1"), ten),
              "key was used before");
    EXPECT_EQ(why(encode_bond(five, fresh.voting_key, {}, "a:1"), ten), "a key is zero");
    EXPECT_EQ(why(encode_bond_more(one), ten), "the caller does not operate the candidate");
    EXPECT_EQ(why(encode_delegate(five), ten), "no such candidate");
    EXPECT_EQ(why(encode_delegate(one)), "the amount is too small or too large");
    EXPECT_EQ(why(encode_unbond(five, ten)), "no such candidate");
    EXPECT_EQ(why(encode_unbond(one, U256(1))), "the caller has not so much there");
    EXPECT_EQ(why(encode_redelegate(one, one, ten)), "from and to are the same");
    EXPECT_EQ(why(encode_redelegate(one, two, ten)), "the caller has not so much there");
}

TEST_F(StakingCalls, DelegateAndRedelegate) {
    EXPECT_EQ(staking(7, encode_delegate(one), ten), 20'956U);
    EXPECT_EQ(logs(), Logs{logged("Staked(uint64,address,uint256)", 1, 7, {ten})});
    EXPECT_EQ(refusal(7, staking_address(), encode_redelegate(one, five, ether)),
              "no such candidate");
    EXPECT_EQ(staking(7, encode_redelegate(one, two, ether)), 38'612U);
    EXPECT_EQ(logs(), Logs{logged("Moved(uint64,address,uint64,uint256)", 1, 7, {2, ether})});
    EXPECT_EQ(staking(0, encode_holding_call(one, account_address(7))), 2'600U);
    EXPECT_EQ(read_holding(output), ten - ether);
    EXPECT_EQ(worth(2, 7), ether);
}

TEST_F(StakingCalls, AWithdrawalLeavesThePoolAndTheContract) {
    staking(7, encode_delegate(one), ten);
    EXPECT_EQ(staking(7, encode_undelegate(one, ether)), 42'012U);
    EXPECT_EQ(logs(), Logs{logged("Unstaked(uint64,address,uint256,uint64)", 1, 7, {ether, 3})});
    EXPECT_EQ(staking(7, encode_unbond(one, ether)), 37'212U);
    staking(1, encode_unbond(one, U256(5000)));
    EXPECT_EQ(staking(0, encode_withdrawals_call(one, account_address(7))), 2'800U);
    EXPECT_EQ(words(), (Words{32, 1, 0, ether + ether, 3}));
    end_epochs(2);
    EXPECT_EQ(refusal(7, staking_address(), encode_withdraw(one)), "nothing can be paid out yet");
    end_epoch();
    EXPECT_EQ(staking(7, encode_withdraw(one)), 25'556U);
    EXPECT_EQ(logs(), Logs{logged("Withdrawn(uint64,address,uint256)", 1, 7, {ether + ether})});
    EXPECT_EQ(received, ether + ether);
    EXPECT_EQ(released, ether + ether);
    EXPECT_EQ(leaving(one, 0), (Pool{.stake = U256(5000), .shares = U256(5000)}));
    EXPECT_EQ(refusal(7, staking_address(), encode_withdraw(one)), "nothing can be paid out yet");
}

TEST_F(StakingCalls, AnAccusationCutsPaysAndJails) {
    const U256 lost = stake_of(2) / U256(10);
    const U256 reward = lost * U256(rules.bft.accuser_per_mille) / U256(1000);
    const uint64_t for_ever = rules.bft.offences_max == 1 ? 1 : 0;
    EXPECT_EQ(send(7, faults_address(), encode_accuse(lie(2, 0, 9))), 56'092U);
    EXPECT_EQ(received, reward);
    EXPECT_EQ(
        logs(),
        (Logs{event(faults_address(), "Guilty(uint64,address,uint64,uint64,uint64)", topic_of(2),
                    topic_of_account(7), {0, 9, 1}),
              logged("Slashed(uint64,address,uint256,uint256)", 2, 7, {lost - reward, reward}),
              logged("Jailed(uint64,address,uint64,uint64)", 2, 2, {2, for_ever})}));
    EXPECT_EQ(send(0, faults_address(), encode_was_proven_call(two, 0, 9)), 2'200U);
    EXPECT_EQ(words(), Words{1});
    EXPECT_EQ(send(0, faults_address(), encode_offences_call(two)), 2'200U);
    EXPECT_EQ(words(), Words{1});
    EXPECT_EQ(staking(0, encode_totals_call()), 2'400U);
    EXPECT_EQ(words().at(1), lost - reward);
    EXPECT_EQ(staking(0, encode_duty_call(two)), 2'200U);
}

TEST(StakingJail, EndsWithACallOfTheOperatorAndANewArrival) {
    chain::Genesis genesis = under_rules(8, epoch_genesis(chain::Policy::pos));
    genesis.bft.offences_max = 2;
    TracedChain net(genesis);
    const Bytes unjail = encode_unjail(NodeId(2));
    EXPECT_EQ(net.refusal(2, staking_address(), unjail), "the candidate is not in jail");
    ASSERT_TRUE(net.stake(2, encode_bond_more(NodeId(2)), ether));
    ASSERT_TRUE(net.accuse(7, net.lie(2, 0)));
    net.end_epoch();
    EXPECT_EQ(net.refusal(2, staking_address(), unjail), "too early");
    net.end_epoch();
    EXPECT_EQ(net.send(2, staking_address(), unjail), 15'300U);
    EXPECT_EQ(net.logs(), Logs{StakingCalls::logged("Unjailed(uint64,address)", 2, 2)});
    EXPECT_EQ(net.refusal(0, validators_address(), arrival_of(net, 2, member_key(2))),
              "signed before it was expected");
    net.next();
    EXPECT_EQ(net.send(0, validators_address(), encode_expected_call()), 5'000U);
    EXPECT_EQ(read_members(net.output).value().members, std::vector{make_member(2)});
    const Bytes arrival = arrival_of(net, 2, member_key(2));
    EXPECT_EQ(net.send(0, validators_address(), arrival), 16'100U);
    EXPECT_EQ(net.logs(), Logs{event(validators_address(), "MemberArrived(uint64,address)",
                                     topic_of(2), topic_of_account(2))});
    EXPECT_EQ(net.refusal(0, validators_address(), arrival), "no such member is expected");
}

TEST_F(StakingCalls, ACandidateWithoutASeatHasNoKeyToRetire) {
    staking(5, bond_of(5), ten);
    EXPECT_EQ(send(5, validators_address(), encode_move_member(five, "moved:1")), 19'356U);
    const LedgerView reader = chain.reader();
    StateAtHead at(reader);
    EXPECT_FALSE(ValidatorsStore(at.state, at.meter).voting_key(rules, five, 0));
}

TEST_F(StakingCalls, OperatorsChooseOnlyObserversWithUnusedKeys) {
    EXPECT_EQ(decide(chain::AddMember{make_member(5)}), decide(chain::PromoteObserver{five}));
    chain::Member observer = make_observer(5);
    observer.transport_key = make_member(1).transport_key;
    EXPECT_EQ(decide(chain::AddObserver{observer}), "key was used before");
}

TEST(StakeShares, OfAPoolWithoutStakeCostNothing) {
    EXPECT_EQ(shares_worth({.stake = {}, .shares = U256(7)}, U256{}), U256{});
    EXPECT_FALSE(shares_worth({.stake = {}, .shares = U256(7)}, U256(1)));
}

}  // namespace
}  // namespace holdfast::ledger::staking_calls_test
