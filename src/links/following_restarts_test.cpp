// Which restarts a link follows, and which need its operators.
#include <gtest/gtest.h>

#include "ledger/contracts/members/own_member.h"
#include "links/testing/restarting_world.h"

namespace holdfast::links {
namespace {

using testing::RestartingLedger;

class FollowingRestarts : public ::testing::Test, protected testing::RestartingWorld {
  protected:
    FollowingRestarts() : RestartingWorld(chain::newest_rules) {}

    void change_members_of_branch() {
        const auto call = ledger::testing::make_transaction(
            {.from = 1,
             .nonce = branch.chain.account(ledger::testing::account_address(1)).nonce,
             .to = ledger::validators_address(),
             .data = ledger::encode_move_member(NodeId(1), "elsewhere.example:7000"),
             .gas_limit = 1'000'000,
             .tip = {},
             .cap = {}},
            branch.chain.genesis().chain_id);
        EXPECT_EQ(branch.execute({call}), 1U);
    }
};

TEST_F(FollowingRestarts, OthersFollowARestartFromBlockZero) {
    const auto empty = std::make_shared<env::MemoryStore>();
    ASSERT_TRUE(ledger::Ledger::create(*empty, branch.chain.genesis()));
    branch.restart_from(empty);
    ASSERT_TRUE(
        branch.call(ann, ledger::encode_admit(chain::encode_genesis(bank.chain.genesis()), {})));
    EXPECT_TRUE(pay(bank, branch, ann, bank.id, 500));
    EXPECT_EQ(bank.link(branch.id)->instance, branch.instance());
}

TEST_F(FollowingRestarts, OthersFollowARestartAfterAChangeOfMembers) {
    change_members_of_branch();
    ASSERT_TRUE(pay(bank, branch, ann, bank.id, 500));
    ASSERT_NE(bank.link(branch.id)->height, Height{});
    branch.restart_from(branch.back_up());
    EXPECT_TRUE(pay(branch, bank, ann, bank.id, 500));
}

// As a private ledger does, which continues until its operators have approved the restart.
TEST_F(FollowingRestarts, OperatorsReopenALinkIfALostChangeOfMembersWasOvertaken) {
    ASSERT_TRUE(pay(bank, branch, ann, bank.id, 500));
    rest();
    const auto backup = branch.back_up();
    change_members_of_branch();
    relay_all();
    branch.chain.restart_from_copy(env::copy_of(*backup));
    while (branch.chain.reader().head() <= bank.link(branch.id)->height) branch.execute({});
    branch.restart_from(branch.back_up());
    EXPECT_EQ(reopen_links(), 2U);
    EXPECT_TRUE(pay(branch, bank, ann, bank.id, 500));
    EXPECT_EQ(reopen_links(), 0U);
}

// One member of a private ledger can cause that: it claims to lack the certificate.
TEST_F(FollowingRestarts, ALinkFollowsARestartThatCallsAKnownChangeUncertified) {
    for (const uint64_t later_blocks : {0U, 2U}) {
        change_members_of_branch();
        relay_all();
        ASSERT_EQ(bank.link(branch.id)->height, branch.chain.reader().head());
        for (uint64_t i = 0; i < later_blocks; ++i) branch.execute({});
        branch.restart_from(branch.back_up(), later_blocks + 1);
        EXPECT_EQ(reopen_links(), 0U);
        EXPECT_TRUE(pay(bank, branch, ann, bank.id, 500));
    }
}

TEST_F(FollowingRestarts, ALinkFollowsARestartThatCoversKnownAndUnknownChanges) {
    for (const uint64_t later_blocks : {0U, 2U}) {
        change_members_of_branch();
        relay_all();
        ASSERT_EQ(bank.link(branch.id)->height, branch.chain.reader().head());
        change_members_of_branch();
        for (uint64_t i = 0; i < later_blocks; ++i) branch.execute({});
        branch.restart_from(branch.back_up(), later_blocks + 2);
        EXPECT_EQ(reopen_links(), 0U);
        EXPECT_TRUE(pay(bank, branch, ann, bank.id, 500));
    }
}

TEST_F(FollowingRestarts, ALinkIsClosedIfTheOperatorsThatItKnowsHaveNotApproved) {
    change_members_of_branch();
    relay_all();
    const ledger::Link known = bank.link(branch.id).value();
    const chain::MemberSet members = branch.chain.ledger().members();
    change_members_of_branch();
    branch.restart_from(branch.back_up(), 2);
    chain::Recoveries all = ledger::recoveries(branch.chain.reader().view());
    const Hash32 digest = chain::digest_of_text(all.back().text());
    all.back().approvals = {crypto::sign(digest, ledger::testing::secret_key(2)).value()};
    const chain::MemberStep step{.members = members, .next = all.back()};
    EXPECT_FALSE(bank.call(ann, ledger::encode_follow(branch.id, step)));
    EXPECT_TRUE(ledger::reopened_link(known, all, std::vector{step}, chain::newest_rules));
    EXPECT_FALSE(ledger::reopened_link(known, all, {}, chain::newest_rules))
        << "before the first block after the restart, there is no step to judge";
    EXPECT_TRUE(ledger::reopened_link(known, all, {}, chain::RuleSet{7}));
}

TEST(MemberSteps, StartFromAChangeInTheLastBlockBeforeARecovery) {
    const chain::Member lost{.id = NodeId(1)}, left{.id = NodeId(2)};
    const chain::MemberSet known{.epoch = 4, .members = {lost, left}};
    const chain::Recovery recovery{.members = {.epoch = 5, .members = {left}}, .lost = {lost}};
    const std::vector<ledger::MemberStepAt> all{{.step = {.members = {}, .next = recovery}}};
    const auto steps =
        ledger::member_steps_from([&](Height) { return all; }, {}, known.hash()).value();
    ASSERT_EQ(steps.size(), 1U);
    EXPECT_EQ(steps.front().step.members, known);
}

TEST_F(FollowingRestarts, OneRoundFollowsManyChangesOfMembers) {
    for (int times = 0; times < 5; ++times) branch.restart_from(branch.back_up());
    std::vector<chain::MemberStep> steps;
    const auto found = ledger::member_steps(branch.chain.reader(), {}).value();
    for (const ledger::MemberStepAt& one : found) steps.push_back(one.step);
    ASSERT_EQ(steps.size(), 5U);
    ASSERT_TRUE(bank.call(ann, ledger::encode_follow(branch.id, steps[0])));
    EXPECT_FALSE(
        bank.call(ann, ledger::encode_follow_all(branch.id, std::vector{steps[1], steps[3]})));
    EXPECT_TRUE(bank.call(ann, ledger::encode_follow_all(branch.id, steps))) << "skips the first";
    EXPECT_FALSE(bank.call(ann, ledger::encode_follow_all(branch.id, steps)))
        << "no relayer pays for it";
    relay();
    for (const RestartingLedger* one : {&bank, &shop})
        EXPECT_EQ(one->link(branch.id)->instance, branch.instance());
}

TEST_F(FollowingRestarts, OperatorsReopenALinkThatFollowedADiscardedRestart) {
    ASSERT_TRUE(pay(bank, branch, ann, bank.id, 500));
    rest();
    const auto backup = branch.back_up();
    branch.restart_from(backup);
    EXPECT_EQ(reopen_links(), 0U) << "any account can follow this one";
    relay_all();
    branch.restart_from(backup);
    EXPECT_FALSE(pay(branch, bank, ann, bank.id, 500));

    const ledger::Link known = bank.link(branch.id).value();
    const ledger::Link next = branch.reopened(known).value();
    EXPECT_FALSE(bank.call(ann, ledger::encode_reopen(branch.id, next, {})));
    EXPECT_EQ(reopen_links(), 2U);
    rest();
    EXPECT_EQ(branch.holding(bank.id, ann), U256{});
    EXPECT_TRUE(differences().empty());

    branch.restart_from(backup);
    EXPECT_EQ(reopen_links(), 2U);
    const auto old =
        RestartingLedger::approvals_of(ledger::reopen_text(bank.id, branch.id, known, next));
    EXPECT_FALSE(bank.call(ann, ledger::encode_reopen(branch.id, next, old)));
}

}  // namespace
}  // namespace holdfast::links
