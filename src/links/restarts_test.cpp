// What a restart from a backup does to payments between ledgers, case by case.
#include <gtest/gtest.h>

#include "links/testing/restarting_world.h"

namespace holdfast::links {
namespace {

using ledger::encode_acknowledge, ledger::encode_begin, ledger::encode_cancel,
    ledger::encode_finish, ledger::encode_forget, ledger::encode_prepare, ledger::encode_vote;
using testing::RestartingLedger;

class Restarts : public ::testing::Test, protected testing::RestartingWorld {
  protected:
    explicit Restarts(chain::RuleSet of_bank = chain::newest_rules) : RestartingWorld(of_bank) {}

    /// The bank holds the bundle, and returns its proof. Then Ann cancels it at the branch.
    chain::StorageProof hold_and_cancel(const chain::Bundle& bundle) {
        EXPECT_TRUE(branch.call(ann, encode_begin(bundle)));
        EXPECT_TRUE(bank.call(ann, ledger::encode_agree(bundle.name())));
        EXPECT_TRUE(bank.call(ann, encode_prepare(bundle, branch.statement(bundle))));
        chain::StorageProof held = bank.statement(bundle);
        EXPECT_TRUE(branch.call(ann, encode_cancel(bundle)));
        EXPECT_TRUE(bank.call(ann, encode_finish(bundle, branch.statement(bundle))));
        return held;
    }
    /// Ann exchanges 1 at the branch for 900 of her own at the bank.
    chain::Bundle exchange() {
        return bundle_of(
            {move(branch, ann, bank, ann, bank.id, 1), move(bank, ann, branch, ann, bank.id, 900)});
    }
    Difference only_difference() {
        const auto found = differences();
        EXPECT_EQ(found.size(), 1U);
        return found.empty() ? Difference{} : found.front();
    }
};

TEST_F(Restarts, AnOldProofOfHeldCreatesNoMoney) {
    ASSERT_TRUE(pay(bank, branch, ann, bank.id, 1000));
    const U256 issued = in_hands(bank.id);
    const auto backup = branch.back_up();
    const chain::Bundle bundle = exchange();
    const chain::StorageProof held = hold_and_cancel(bundle);
    branch.restart_from(backup);
    ASSERT_TRUE(branch.call(ann, encode_begin(bundle)));
    ASSERT_TRUE(branch.call(ann, encode_vote(bank.id, bundle, held)));
    EXPECT_EQ(branch.holding(bank.id, ann), U256(999)) << "the bank has not paid";
    rest();
    EXPECT_TRUE(is_at_rest());
    EXPECT_EQ(branch.holding(bank.id, ann), U256(1000)) << "the bank never credits her 1";
    EXPECT_EQ(in_hands(bank.id), issued);
    EXPECT_TRUE(differences().empty());
}

TEST_F(Restarts, MoneyReturnsFromALedgerThatHasClearedItsAbort) {
    ASSERT_TRUE(pay(bank, branch, ann, bank.id, 1000));
    const chain::Bundle bundle = exchange();
    ASSERT_TRUE(branch.call(ann, encode_begin(bundle)));
    const auto backup = branch.back_up();
    const chain::StorageProof held = hold_and_cancel(bundle);
    rest();
    branch.restart_from(backup);
    ASSERT_TRUE(branch.call(ben, encode_vote(bank.id, bundle, held)));
    rest();
    EXPECT_EQ(branch.holding(bank.id, ann), U256(1000));
    EXPECT_TRUE(differences().empty());
}

class RestartsWithOldBank : public Restarts {
  protected:
    RestartsWithOldBank() : Restarts({7}) {}

    /// The bank commits it, loses that, and commits it again under rules 8: with the shop's newest
    /// statement, or with the one that it had used before.
    void commit_before_and_after_the_vote(const chain::Bundle& bundle, bool replays = false) {
        ASSERT_TRUE(bank.call(ann, encode_begin(bundle)));
        const auto backup = bank.back_up();
        ASSERT_TRUE(shop.call(ann, ledger::encode_agree(bundle.name())));
        ASSERT_TRUE(shop.call(ann, encode_prepare(bundle, bank.statement(bundle))));
        const auto held = shop.statement(bundle);
        ASSERT_TRUE(bank.call(ann, encode_vote(shop.id, bundle, held)));
        ASSERT_TRUE(shop.call(ann, encode_finish(bundle, bank.statement(bundle))));
        bank.restart_from(backup);
        bank.vote_for_rules();
        const auto statement = replays ? held : shop.statement(bundle);
        ASSERT_TRUE(bank.call(ann, encode_vote(shop.id, bundle, statement)));
    }
};

TEST_F(RestartsWithOldBank, APayerThatForgetsItsCommitHasStillPaid) {
    ASSERT_TRUE(pay(bank, branch, ann, bank.id, 1000));
    const chain::Bundle bundle = exchange();
    ASSERT_TRUE(branch.call(ann, encode_begin(bundle)));
    ASSERT_TRUE(bank.call(ann, ledger::encode_agree(bundle.name())));
    ASSERT_TRUE(bank.call(ann, encode_prepare(bundle, branch.statement(bundle))));
    ASSERT_TRUE(branch.call(ann, encode_vote(bank.id, bundle, bank.statement(bundle))));
    pass(timeout_s);
    ASSERT_TRUE(bank.call(ben, encode_finish(bundle, branch.statement(bundle))));
    ASSERT_TRUE(bank.call(ben, encode_forget(bundle)));
    rest();
    EXPECT_EQ(branch.holding(bank.id, ann), U256(1899));
    EXPECT_TRUE(differences().empty()) << "only payments between ledgers under rules 8 count";
}

TEST_F(RestartsWithOldBank, APaymentThatArrivesAgainBeforeTheVoteIsNotMissing) {
    for (RestartingLedger* far : {&shop, &branch}) ASSERT_TRUE(pay(bank, *far, ann, bank.id, 1000));
    rest();
    const U256 issued = in_hands(bank.id);
    const auto backup = bank.back_up();
    bank.vote_for_rules();
    ASSERT_TRUE(pay(shop, bank, ann, bank.id, 30));
    rest();
    for (RestartingLedger* far : {&shop, &branch}) ASSERT_TRUE(pay(*far, bank, ann, bank.id, 400));
    bank.restart_from(backup);
    pass(timeout_s);
    rest();
    bank.vote_for_rules();
    const Difference missing = only_difference();
    EXPECT_EQ(missing.amount + in_hands(bank.id), issued);
    EXPECT_TRUE(correct(missing));
    EXPECT_TRUE(differences().empty());
    EXPECT_EQ(in_hands(bank.id), issued);
}

TEST_F(RestartsWithOldBank, APaymentThatTheReceiverDidNotCountIsNotCountedAfterTheVote) {
    commit_before_and_after_the_vote(bundle_of({move(bank, ann, shop, ann, bank.id, 26)}));
    rest();
    EXPECT_EQ(shop.holding(bank.id, ann), U256(26));
    EXPECT_EQ(bank.slot(ledger::total_slot(shop.id, bank.id, ledger::Total::sent)), U256{});
}

TEST_F(RestartsWithOldBank, ACommitThatThePayerDoesNotKeepIsCreditedAtOnce) {
    const chain::Bundle bundle = bundle_of(
        {move(bank, ann, shop, ann, bank.id, 1), move(shop, ann, bank, ann, shop.id, 900)});
    commit_before_and_after_the_vote(bundle);
    pass(timeout_s);
    ASSERT_TRUE(shop.call(ben, encode_forget(bundle)));
    rest();
    EXPECT_EQ(bank.holding(shop.id, ann), U256(900));
    EXPECT_TRUE(differences().empty());
}

TEST_F(RestartsWithOldBank, APayerKeepsItsCommitForACoordinatorThatMayWaitLater) {
    const chain::Bundle bundle = bundle_of(
        {move(bank, ann, shop, ann, bank.id, 1), move(shop, ann, bank, ann, shop.id, 900)});
    commit_before_and_after_the_vote(bundle, true);
    pass(timeout_s);
    ASSERT_TRUE(shop.call(ben, encode_forget(bundle)));
    rest();
    EXPECT_EQ(bank.holding(shop.id, ann), U256(900));
}

TEST_F(RestartsWithOldBank, APaymentThatWasLostUnderOlderRulesIsADebt) {
    const U256 issued = in_hands(bank.id);
    const auto backup = bank.back_up();
    for (RestartingLedger* far : {&shop, &branch}) ASSERT_TRUE(pay(bank, *far, ann, bank.id, 500));
    bank.restart_from(backup);
    const auto debts = differences();
    ASSERT_EQ(debts.size(), 2U);
    EXPECT_FALSE(pay(branch, bank, ann, bank.id, 500));
    EXPECT_EQ(differences(), debts) << "her withdrawal waits for the debt, and must not hide it";
    bank.vote_for_rules();
    for (const Difference& debt : debts) {
        EXPECT_EQ(debt.debtor().ledger, bank.id);
        EXPECT_TRUE(correct(debt));
    }
    rest();
    EXPECT_TRUE(differences().empty());
    EXPECT_EQ(in_hands(bank.id), issued);
}

// The coordinator's members invent a genesis in which it has committed, and all ledgers count.
TEST_F(RestartsWithOldBank, ADishonestCoordinatorMakesNoMoneySeemMissing) {
    chain::Genesis genesis = RestartingLedger::genesis_of(6004);
    RestartingLedger judge(genesis, seconds);
    const chain::Bundle bundle = bundle_of(
        {move(judge, ann, judge, ann, judge.id, 0), move(shop, ann, bank, ann, shop.id, 500)});
    for (RestartingLedger* one : {&bank, &shop}) {
        ASSERT_TRUE(one->call(ann, ledger::encode_admit(chain::encode_genesis(genesis), {})));
        ASSERT_TRUE(
            judge.call(ann, ledger::encode_admit(chain::encode_genesis(one->chain.genesis()), {})));
    }
    ASSERT_TRUE(judge.call(ann, encode_begin(bundle)));
    const U256 record =
        ledger::encode_status({.status = chain::BundleStatus::committed, .total_keepers = 3});
    genesis.alloc[ledger::links_address()] = {
        .balance = 1,
        .nonce = 0,
        .code = {},
        .storage = {{ledger::status_slot(bundle.name()), {record.to_big_endian()}}}};
    chain::StorageProof forged = RestartingLedger(genesis, seconds).statement(bundle);
    const chain::Header& header = forged.block.header;
    forged.block.signatures.front().second =
        chain::attest(ledger::testing::member_key(1), NodeId(1), judge.id, forged.members.epoch,
                      header.number, chain::header_hash(header))
            .signature;
    for (RestartingLedger* one : {&bank, &shop}) {
        ASSERT_TRUE(one->call(ann, ledger::encode_agree(bundle.name())));
        ASSERT_TRUE(one->call(ann, encode_prepare(bundle, judge.statement(bundle))));
        ASSERT_TRUE(one->call(ann, encode_finish(bundle, forged)));
    }
    ASSERT_TRUE(bank.call(ann, encode_acknowledge(shop.id, bundle, shop.statement(bundle))));
    EXPECT_EQ(bank.holding(shop.id, ann), U256(500));
    EXPECT_TRUE(differences().empty());
}

TEST_F(Restarts, APayerKeepsItsCommitForTheCoordinator) {
    ASSERT_TRUE(pay(bank, branch, ann, bank.id, 1000));
    const chain::Bundle bundle = exchange();
    ASSERT_TRUE(branch.call(ann, encode_begin(bundle)));
    ASSERT_TRUE(bank.call(ann, ledger::encode_agree(bundle.name())));
    ASSERT_TRUE(bank.call(ann, encode_prepare(bundle, branch.statement(bundle))));
    ASSERT_TRUE(branch.call(ann, encode_vote(bank.id, bundle, bank.statement(bundle))));
    EXPECT_TRUE(differences().empty()) << "money in flight is not missing";
    pass(timeout_s);
    ASSERT_TRUE(bank.call(ben, encode_finish(bundle, branch.statement(bundle))));
    ASSERT_TRUE(bank.call(ben, encode_forget(bundle)));
    EXPECT_TRUE(differences().empty());
    for (int times = 0; times < 2; ++times) {
        ASSERT_TRUE(branch.call(ben, encode_acknowledge(bank.id, bundle, bank.statement(bundle))));
        EXPECT_EQ(branch.holding(bank.id, ann), U256(1899));
    }
}

TEST_F(Restarts, ALostPaymentIsADebtOfThePayersLedger) {
    const U256 issued = in_hands(bank.id);
    ASSERT_TRUE(pay(bank, shop, ben, bank.id, 700));
    const auto backup = bank.back_up();
    ASSERT_TRUE(pay(bank, shop, ann, bank.id, 500));
    bank.restart_from(backup);
    const Difference debt = only_difference();
    EXPECT_EQ(debt.kind, Difference::Kind::debt);
    EXPECT_EQ(debt.debtor().ledger, bank.id);
    EXPECT_EQ(debt.amount, U256(500));
    ASSERT_TRUE(pay(shop, bank, ann, bank.id, 500));
    EXPECT_FALSE(pay(shop, bank, ben, bank.id, 700));
    EXPECT_EQ(only_difference(), debt);

    const Bytes repay =
        ledger::encode_repay({.ledger = shop.id, .asset = bank.id, .number = 0, .amount = 500});
    EXPECT_TRUE(bank.call(treasury, repay));
    EXPECT_FALSE(bank.call(treasury, repay));
    rest();
    EXPECT_EQ(shop.holding(bank.id, ben), U256{}) << "his withdrawal has waited for that";
    EXPECT_TRUE(differences().empty());
    EXPECT_EQ(in_hands(bank.id), issued);
}

// The shop coordinates, so the bank reserves nothing before the branch has paid.
TEST_F(Restarts, APaymentThatWaitsForADebtDoesNotHideIt) {
    const auto backup = bank.back_up();
    ASSERT_TRUE(pay(bank, branch, ann, bank.id, 500));
    const chain::Bundle bundle = bundle_of(
        {move(shop, ann, shop, ann, shop.id, 0), move(branch, ann, bank, ann, bank.id, 500)});
    ASSERT_TRUE(branch.call(ann, ledger::encode_agree(bundle.name())));
    ASSERT_TRUE(shop.call(ann, encode_begin(bundle)));
    for (RestartingLedger* one : {&bank, &branch}) {
        ASSERT_TRUE(one->call(ann, encode_prepare(bundle, shop.statement(bundle))));
        ASSERT_TRUE(shop.call(ann, encode_vote(one->id, bundle, one->statement(bundle))));
    }
    ASSERT_TRUE(branch.call(ann, encode_finish(bundle, shop.statement(bundle))));
    bank.restart_from(backup);
    relay_all();
    const Difference debt = only_difference();
    EXPECT_EQ(debt.amount, U256(500));
    EXPECT_TRUE(correct(debt));
    rest();
    EXPECT_TRUE(is_at_rest());
    EXPECT_TRUE(differences().empty());
}

TEST_F(Restarts, ARefundThatWaitsForADebtDoesNotHideIt) {
    const U256 issued = in_hands(bank.id);
    ASSERT_TRUE(pay(bank, shop, ann, bank.id, 10));
    rest();
    const auto backup = shop.back_up();
    ASSERT_TRUE(pay(shop, bank, ann, bank.id, 10));
    const chain::Bundle bundle = bundle_of(
        {move(bank, ben, shop, ben, bank.id, 10), move(shop, ben, bank, ben, shop.id, 1)});
    ASSERT_TRUE(bank.call(ben, encode_begin(bundle)));
    ASSERT_TRUE(shop.call(ben, ledger::encode_agree(bundle.name())));
    ASSERT_TRUE(shop.call(ben, encode_prepare(bundle, bank.statement(bundle))));
    ASSERT_TRUE(bank.call(ben, encode_vote(shop.id, bundle, shop.statement(bundle))));
    shop.restart_from(backup);
    ASSERT_TRUE(shop.call(ben, ledger::encode_refuse(bundle)));
    // Ann's second withdrawal takes what the refund needs.
    const auto restart = ledger::member_steps(shop.chain.reader(), {}).value().front().step;
    ASSERT_TRUE(bank.call(ann, ledger::encode_follow(shop.id, restart)));
    const chain::Bundle again = bundle_of({move(shop, ann, bank, ann, bank.id, 10)});
    ASSERT_TRUE(shop.call(ann, encode_begin(again)));
    ASSERT_TRUE(bank.call(ann, encode_prepare(again, shop.statement(again))));
    rest();
    ASSERT_FALSE(is_at_rest());
    const Difference debt = only_difference();
    EXPECT_EQ(debt.debtor().ledger, shop.id);
    EXPECT_EQ(debt.amount, U256(10));
    ASSERT_TRUE(pay(bank, shop, treasury, bank.id, 20));
    EXPECT_TRUE(correct(debt));
    rest();
    EXPECT_TRUE(is_at_rest());
    EXPECT_TRUE(differences().empty());
    EXPECT_EQ(in_hands(bank.id), issued);
}

TEST_F(Restarts, OperatorsReleaseALostCreditOnce) {
    const auto backup = branch.back_up();
    const chain::Bundle bundle = bundle_of({move(bank, ann, branch, ann, bank.id, 500)});
    ASSERT_TRUE(bank.call(ann, encode_begin(bundle)));
    relay_all();
    const chain::StorageProof committed = bank.statement(bundle);
    rest();
    branch.restart_from(backup);
    const Difference missing = only_difference();
    EXPECT_EQ(missing.kind, Difference::Kind::missing);
    EXPECT_EQ(missing.debtor().ledger, branch.id);

    const ledger::Correction it{.ledger = bank.id, .asset = bank.id, .number = 0, .amount = 500};
    const Address to = ledger::testing::account_address(ann),
                  thief = ledger::testing::account_address(ben);
    const auto approvals =
        RestartingLedger::approvals_of(ledger::release_text(branch.instance(), it, to));
    EXPECT_FALSE(branch.call(ben, ledger::encode_release(it, to, {})));
    EXPECT_FALSE(branch.call(ben, ledger::encode_release(it, thief, approvals)));
    EXPECT_FALSE(shop.call(ben, ledger::encode_release(it, to, approvals)));
    EXPECT_TRUE(branch.call(ben, ledger::encode_release(it, to, approvals)));
    EXPECT_FALSE(branch.call(ben, ledger::encode_release(it, to, approvals)));
    branch.call(ann, encode_finish(bundle, committed));
    EXPECT_EQ(branch.holding(bank.id, ann), U256(500)) << "her old proof pays nothing more";
    EXPECT_TRUE(differences().empty());

    branch.restart_from(backup);
    EXPECT_FALSE(branch.call(ann, ledger::encode_release(it, to, approvals)));
}

TEST_F(Restarts, AnAmountThatNoPayerHoldsChangesNoDifference) {
    const auto backup = branch.back_up();
    ASSERT_TRUE(pay(bank, branch, ann, bank.id, 500));
    rest();
    branch.restart_from(backup);
    const Difference missing = only_difference();
    for (const U256& amount : {U256{} - U256(700), U256(1) << 200}) {
        ASSERT_TRUE(bank.call(
            ben, encode_begin(bundle_of({move(bank, ben, branch, ben, bank.id, 0),
                                         move(branch, ben, bank, ben, bank.id, amount)}))));
        EXPECT_EQ(only_difference(), missing);
    }
}

TEST_F(Restarts, MoneyThatTheBackupHoldsIsNoDebt) {
    const chain::Bundle bundle = bundle_of({move(bank, ann, shop, ann, bank.id, 500)});
    ASSERT_TRUE(bank.call(ann, encode_begin(bundle)));
    const auto backup = bank.back_up();
    relay_all();
    bank.restart_from(backup);
    EXPECT_TRUE(differences().empty());
    ASSERT_TRUE(bank.call(ann, encode_cancel(bundle)));
    EXPECT_EQ(only_difference().amount, U256(500));
}

TEST_F(Restarts, ABundleThatStaysOpenHidesNoMissingMoney) {
    const chain::Bundle bundle = bundle_of(
        {move(bank, ben, branch, ben, bank.id, 900), move(bank, ben, shop, ben, bank.id, 0)});
    ASSERT_TRUE(bank.call(ben, encode_begin(bundle)));
    for (RestartingLedger* one : {&branch, &shop}) {
        ASSERT_TRUE(one->call(ben, encode_prepare(bundle, bank.statement(bundle))));
        ASSERT_TRUE(bank.call(ben, encode_vote(one->id, bundle, one->statement(bundle))));
    }
    ASSERT_TRUE(branch.call(ben, encode_finish(bundle, bank.statement(bundle))));
    const auto backup = branch.back_up();
    const chain::Bundle lost = bundle_of({move(bank, ann, branch, ann, bank.id, 500)});
    ASSERT_TRUE(bank.call(ann, encode_begin(lost)));
    ASSERT_TRUE(branch.call(ann, encode_prepare(lost, bank.statement(lost))));
    ASSERT_TRUE(bank.call(ann, encode_vote(branch.id, lost, branch.statement(lost))));
    branch.restart_from(backup);
    pass(timeout_s);
    ASSERT_TRUE(branch.call(ben, encode_forget(bundle)));
    EXPECT_EQ(only_difference().amount, U256(500));
}

}  // namespace
}  // namespace holdfast::links
