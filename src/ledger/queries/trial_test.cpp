// The trial shows what a change would do, under all rules, and changes nothing.
#include "ledger/queries/proposals.h"
#include "ledger/testing/proposal_chain.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

Trial trial_on(ProposalChain& net, const chain::ProposedChange& change) {
    return try_change(net.chain.reader(), net.chain.genesis(), change);
}

TEST(TrialOfChange, PredictsThePriceOfATransfer) {
    ProposalChain net;
    const auto change = set_one("baseFeeMin", gwei * U256(50));
    const Trial trial = trial_on(net, change);
    EXPECT_TRUE(chain::is_much_worse(trial.before, trial.after));
    EXPECT_EQ(trial_on(net, change).before, trial.before);
    ASSERT_EQ(net.decide(change), "passed");
    const U256 burnt = net.chain.reader().burnt();
    net.call(0, plain_address(1), {}, 1);
    EXPECT_EQ(net.chain.reader().burnt() - burnt, trial.after.transfer_price);
}

TEST(TrialOfChange, CountsMembersThatHaveNoSeatYet) {
    ProposalChain net(under_rules(8, epoch_genesis(chain::Policy::poa)));
    const chain::RemoveMember change{NodeId(4)};
    EXPECT_EQ(trial_on(net, change).before.may_fail, 1U);
    EXPECT_EQ(trial_on(net, change).after.may_fail, 0U);
    net.decide(chain::AddMember{make_member(5)});
    EXPECT_EQ(trial_on(net, change).after.may_fail, 1U);
    EXPECT_EQ(trial_on(net, change).warnings.back(),
              "until the expected members arrive, 0 may fail");
}

TEST(TrialOfChange, WarnsOfAChangeThatCannotBeTakenBack) {
    chain::Genesis genesis = under_rules(8);
    genesis.parameters.empty_interval_ms = 10;
    ProposalChain net(genesis);
    const Trial trial = trial_on(net, set_one("emptyIntervalMs", 1000));
    EXPECT_EQ(trial.after.idle_blocks_per_day, 86'400U);
    EXPECT_EQ(trial.warnings.at(0),
              "a vote to take it back would be refused: a value is beyond its limit");
}

TEST(TrialOfChange, WorksUnderAllRules) {
    for (uint64_t rules = 1; rules <= 8; ++rules) {
        ProposalChain net(under_rules(rules));
        EXPECT_EQ(trial_on(net, chain::AddMember{make_member(5)}).after.may_fail, 2U);
        EXPECT_EQ(trial_on(net, set_one("electionTimeoutMs", 500)).after.pause_ms,
                  rules >= 7 ? 1000U : 600U);
        EXPECT_EQ(trial_on(net, chain::AddObserver{make_observer(5)}).refusal.empty(), rules >= 8);
        EXPECT_EQ(trial_on(net, chain::AdoptRules{{8}}).refusal.empty(), rules < 8);
        EXPECT_NE(trial_on(net, chain::AdoptRules{{99}}).refusal, "");
        EXPECT_NE(trial_on(net, set_one("epochBlocks", 5)).refusal, "");
    }
}

}  // namespace
}  // namespace holdfast::ledger
