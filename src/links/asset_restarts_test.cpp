// Issued assets between ledgers: relayers describe them, and what a restart loses of them is named
// and corrected.
#include <gtest/gtest.h>

#include "links/debt_watch.h"
#include "links/testing/restarting_world.h"

namespace holdfast::links {
namespace {

class AssetRestarts : public ::testing::Test, protected testing::RestartingWorld {
  protected:
    using Outcomes = std::set<Finding::Outcome>;
    explicit AssetRestarts(chain::RuleSet of_bank = chain::newest_rules)
        : RestartingWorld(of_bank) {}

    Difference only(Difference::Kind kind) {
        auto found = differences();
        std::erase_if(found, [&](const Difference& one) { return one.kind != kind; });
        EXPECT_EQ(found.size(), 1U);
        return found.empty() ? Difference{} : found.front();
    }
    void issue_and_send(const ledger::IssuedAsset& asset, const U256& amount) {
        ASSERT_TRUE(issue(asset, ann, amount));
        ASSERT_TRUE(pay(shop, bank, ann, asset.name(), amount));
    }
    /// The bank holds it, and no relayer runs.
    void keep_in_flight(const U256& amount) {
        ASSERT_TRUE(issue(coin, ben, amount));
        const auto bundle = bundle_of({move(shop, ben, bank, ben, coin.name(), amount)});
        ASSERT_TRUE(shop.call(ben, ledger::encode_begin(bundle)));
        ASSERT_TRUE(bank.call(ben, ledger::encode_describe(coin)));
        ASSERT_TRUE(bank.call(ben, ledger::encode_prepare(bundle, shop.statement(bundle))));
    }

    const ledger::IssuedAsset coin = asset_of(shop, 1, false), bond = asset_of(shop, 2, true);
};

TEST_F(AssetRestarts, ACoordinatorAndAThirdLedgerGetDescriptionsToo) {
    ASSERT_TRUE(issue(coin, ann, 70) && issue(bond, ann, 1));
    const auto bundle = bundle_of({move(bank, ben, shop, ann, bank.id, 5),
                                   move(shop, ann, bank, ben, bond.name(), 1),
                                   move(shop, ann, branch, ben, coin.name(), 70)});
    ASSERT_TRUE(shop.call(ann, ledger::encode_agree(bundle.name())));
    ASSERT_TRUE(bank.call(ben, ledger::encode_begin(bundle)));
    for (int round = 0; round < 12 && relay() > 0; ++round) EXPECT_EQ(audit(), Outcomes{}) << round;
    EXPECT_EQ(bank.holding(bond.name(), ben), U256(1));
    EXPECT_EQ(branch.holding(coin.name(), ben), U256(70));
}

TEST_F(AssetRestarts, ALostDescriptionIsSentAgain) {
    const auto backup = bank.back_up();
    issue_and_send(coin, 70);
    bank.restart_from(backup);
    rest();
    EXPECT_EQ(bank.holding(coin.name(), ann), U256(70));
    EXPECT_EQ(audit(), Outcomes{});
}

TEST_F(AssetRestarts, ThePayerKeepsALateBundleUntilItHasArrivedAgain) {
    const auto backup = bank.back_up();
    issue_and_send(coin, 70);
    issue_and_send(bond, 1);
    bank.restart_from(backup);
    pass(timeout_s);
    relay_all();
    EXPECT_EQ(bank.holding(coin.name(), ann), U256(70));
    EXPECT_EQ(bank.holding(bond.name(), ann), U256(1));
    EXPECT_TRUE(is_at_rest());
}

TEST_F(AssetRestarts, TheReceiverKeepsABundleWithTheDeadlineOfALostOne) {
    ASSERT_TRUE(pay(branch, bank, ann, bank.id, 0));
    const auto backup = bank.back_up();
    issue_and_send(coin, 70);
    bank.restart_from(backup);
    bank.clock_ahead_s = timeout_s;
    pass(0);
    // The shop's clock is behind, so no step is due yet for the lost bundle.
    for (int round = 0; round < 3; ++round) relay();
    pass(timeout_s);
    relay_all();
    EXPECT_EQ(bank.holding(coin.name(), ann), U256(70));
    EXPECT_TRUE(is_at_rest());
}

TEST_F(AssetRestarts, AParticipantKeepsWhatItHasPaidToACoordinatorThatLostIt) {
    const auto backup = bank.back_up();
    ASSERT_TRUE(issue(coin, ann, 70));
    const auto bundle = bundle_of(
        {move(bank, ben, shop, ann, bank.id, 0), move(shop, ann, bank, ben, coin.name(), 70)});
    ASSERT_TRUE(shop.call(ann, ledger::encode_agree(bundle.name())));
    ASSERT_TRUE(bank.call(ben, ledger::encode_begin(bundle)));
    relay_all();
    bank.restart_from(backup);
    pass(timeout_s);
    relay_all();
    EXPECT_EQ(bank.holding(coin.name(), ben), U256(70));
    EXPECT_TRUE(is_at_rest());
}

TEST_F(AssetRestarts, AHomeThatLostTheIssueOwesIt) {
    const auto backup = shop.back_up();
    issue_and_send(coin, 70);
    shop.restart_from(backup);
    const Difference debt = only(Difference::Kind::debt);
    EXPECT_EQ(debt.asset, (Asset{coin.name(), debt.payer, Asset::Kind::fungible}));
    EXPECT_EQ(debt.amount, U256(70));
    EXPECT_EQ(audit(), Outcomes{Finding::Outcome::differs});
    ASSERT_TRUE(issue(coin, treasury, 70));
    EXPECT_TRUE(correct(debt));
    EXPECT_TRUE(pay(bank, shop, ann, coin.name(), 70));
    EXPECT_EQ(audit(), Outcomes{});
}

TEST_F(AssetRestarts, TheCorrectionsOfAnItemTakeTurns) {
    const auto backup = bank.back_up();
    issue_and_send(bond, 1);
    ASSERT_TRUE(pay(bank, shop, ann, bond.name(), 1));
    ASSERT_TRUE(pay(shop, bank, ann, bond.name(), 1));
    rest();
    bank.restart_from(backup);
    EXPECT_EQ(only(Difference::Kind::missing).amount, U256(2));
    EXPECT_TRUE(correct(only(Difference::Kind::missing)));
    EXPECT_FALSE(correct(only(Difference::Kind::missing)));
    EXPECT_TRUE(correct(only(Difference::Kind::debt)));
    EXPECT_TRUE(correct(only(Difference::Kind::missing)));
    EXPECT_EQ(in_hands(bond.name()), U256(1));
    EXPECT_EQ(audit(), Outcomes{});
}

TEST_F(AssetRestarts, WhatItsHoldersGiveUpPaysTheDebt) {
    const auto backup = shop.back_up();
    issue_and_send(coin, 70);
    rest();
    shop.restart_from(backup);
    ASSERT_TRUE(bank.call(ann, ledger::encode_repay({shop.id, coin.name(), 0, 70})));
    EXPECT_EQ(differences().size(), 2U);
    const ledger::Correction it{.ledger = bank.id, .asset = coin.name(), .amount = 70};
    const Address to = ledger::links_address();
    const auto approvals =
        testing::RestartingLedger::approvals_of(ledger::release_text(shop.instance(), it, to));
    EXPECT_TRUE(shop.call(treasury, ledger::encode_release(it, to, approvals)));
    EXPECT_EQ(in_hands(coin.name()), U256{});
    EXPECT_EQ(audit(), Outcomes{});
}

TEST_F(AssetRestarts, AnOpenBundleCannotMakeAnAuditAgree) {
    const auto backup = bank.back_up();
    issue_and_send(coin, 70);
    rest();
    bank.restart_from(backup);
    keep_in_flight(70);
    EXPECT_TRUE(differences().empty()) << "it hides the missing amount";
    EXPECT_EQ(audit(), Outcomes{Finding::Outcome::unexplained});
    relay_all();
    EXPECT_EQ(only(Difference::Kind::missing).amount, U256(70));
}

TEST_F(AssetRestarts, NorCanTwoThatHideALostRoundTrip) {
    issue_and_send(coin, 70);
    const auto backup = bank.back_up();
    ASSERT_TRUE(pay(bank, shop, ann, coin.name(), 70) && pay(shop, bank, ann, coin.name(), 70));
    rest();
    bank.restart_from(backup);
    const auto late = bundle_of({move(bank, ann, shop, ann, coin.name(), 70)});
    ASSERT_TRUE(bank.call(ann, ledger::encode_begin(late)));
    pass(timeout_s);
    keep_in_flight(70);
    EXPECT_TRUE(differences().empty());
    EXPECT_EQ(audit(), Outcomes{Finding::Outcome::unexplained});
}

TEST_F(AssetRestarts, TheLargestAmountInventsNoDifference) {
    keep_in_flight(U256(UINT64_MAX >> 1, 0, 0, 0));
    EXPECT_EQ(audit(), Outcomes{});
}

TEST_F(AssetRestarts, AWatchTakesAssetsInTurnAndKeepsWhatDiffers) {
    for (uint8_t id = 10; id < 14; ++id) issue_and_send(asset_of(shop, id, true), 1);
    const auto backup = shop.back_up();
    issue_and_send(bond, 1);
    shop.restart_from(backup);
    DebtWatch watch(2);
    for (const size_t fresh : {0U, 0U, 1U, 0U})
        EXPECT_EQ(watch.update(comparison_of(shop, bank)).value().size(), fresh);
    ASSERT_EQ(watch.differences().size(), 1U);
    ASSERT_TRUE(issue(bond, treasury, 1));
    ASSERT_TRUE(correct(watch.differences().front()));
    ASSERT_TRUE(watch.update(comparison_of(shop, bank)));
    EXPECT_TRUE(watch.differences().empty());
}

TEST_F(AssetRestarts, AWatchPrefersDebtsToWhatAnyAccountCanCause) {
    for (uint8_t id = 10; id < 18; ++id) {
        const auto asset = asset_of(shop, id, true);
        ASSERT_TRUE(issue(asset, ben, 1));
        ASSERT_TRUE(shop.call(ben, ledger::encode_repay({bank.id, asset.name(), 0, 1})));
    }
    const auto backup = shop.back_up();
    issue_and_send(coin, 70);
    shop.restart_from(backup);
    DebtWatch watch(1);
    for (int turn = 0; turn < 8; ++turn) ASSERT_TRUE(watch.update(comparison_of(shop, bank)));
    EXPECT_EQ(watch.differences(), std::vector{only(Difference::Kind::debt)});
}

class AssetsWithOldBank : public AssetRestarts {
  protected:
    AssetsWithOldBank() : AssetRestarts({7}) {}
};

TEST_F(AssetsWithOldBank, ABundleThatPaysThereIsAborted) {
    ASSERT_TRUE(issue(coin, ann, 140));
    EXPECT_FALSE(pay(shop, bank, ann, coin.name(), 70));
    const auto bundle = bundle_of(
        {move(bank, ben, shop, ann, bank.id, 5), move(shop, ann, bank, ben, coin.name(), 70)});
    ASSERT_TRUE(shop.call(ann, ledger::encode_agree(bundle.name())));
    ASSERT_TRUE(bank.call(ben, ledger::encode_begin(bundle)));
    rest();
    EXPECT_TRUE(is_at_rest());
    EXPECT_EQ(shop.holding(coin.name(), ann), U256(140));
    EXPECT_EQ(shop.holding(bank.id, ann), U256{});
    EXPECT_EQ(audit(), Outcomes{});
}

TEST_F(AssetsWithOldBank, ALossIsFoundWithoutTotals) {
    const auto backup = branch.back_up();
    ASSERT_TRUE(issue(coin, ann, 70));
    const auto bundle = bundle_of(
        {move(bank, ben, shop, ann, bank.id, 5), move(shop, ann, branch, ben, coin.name(), 70)});
    ASSERT_TRUE(shop.call(ann, ledger::encode_agree(bundle.name())));
    ASSERT_TRUE(bank.call(ben, ledger::encode_begin(bundle)));
    rest();
    branch.restart_from(backup);
    EXPECT_TRUE(correct(only(Difference::Kind::missing)));
    EXPECT_EQ(branch.holding(coin.name(), treasury), U256(70));
    EXPECT_EQ(audit(), Outcomes{});
}

}  // namespace
}  // namespace holdfast::links
