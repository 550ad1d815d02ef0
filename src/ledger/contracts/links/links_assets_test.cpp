// Issued assets in bundles: with late descriptions, lost blocks, older rules, families and parts.
#include "ledger/contracts/links/links_accounts.h"
#include "ledger/contracts/links/links_calls.h"
#include "ledger/dev_state.h"
#include "ledger/testing/asset_ledgers.h"
#include "ledger/testing/spread_ledgers.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Bundle;
using chain::BundleStatus;

/// Account 1 starts with 100 coins and the bond. The backups are from before that.
class LinkedAssetsTest : public ::testing::Test {
  protected:
    LinkedAssetsTest() {
        home.link_with(far);
        home.back_up();
        far.back_up();
        EXPECT_EQ(home.issue(coin, 1, 100), "");
        EXPECT_EQ(home.issue(bond, 1, 1), "");
    }
    Bundle begin_coins() { return home.begin(1, {home.move(1, far, 2, coin.name(), 40)}); }
    /// Account 2 on the far ledger buys the bond for money, and the seller holds it.
    Bundle prepare_purchase() {
        Bundle bundle =
            far.begin(2, {far.move(2, home, 1, far.id, 9), home.move(1, far, 2, bond.name(), 1)});
        EXPECT_EQ(home.call(1, encode_agree(bundle.name())), "");
        EXPECT_EQ(home.prepare(bundle, far, 1), "");
        return bundle;
    }
    static Correction correction(const AssetLedger& peer, const IssuedAsset& it, uint64_t amount) {
        return {.ledger = peer.id, .asset = it.name(), .number = 0, .amount = amount};
    }
    void expect_abroad(const IssuedAsset& asset, uint64_t amount) {
        EXPECT_EQ(home.amount_with(far, asset), U256(amount));
        EXPECT_EQ(far.supply(asset), U256(amount));
        EXPECT_EQ(far.holding(asset, 2), U256(amount));
        EXPECT_EQ(home.supply(asset), home.holding(asset, 1) + amount);
    }

    AssetLedger home{0}, far{1};
    const IssuedAsset coin = home.asset(1), bond = home.asset(2, true);
};

TEST_F(LinkedAssetsTest, TheyTravelAndReturnAndStayListed) {
    ASSERT_EQ(home.transfer(1, far, 2, coin, 40), "");
    expect_abroad(coin, 40);
    ASSERT_EQ(far.transfer(2, home, 1, coin, 40), "");
    expect_abroad(coin, 0);
    const AssetPage listed{1, {coin.name()}};
    EXPECT_EQ(decode_asset_page(home.output_of(encode_assets_with(far.id, false, 0))), listed);
    EXPECT_EQ(decode_asset_page(far.output_of(encode_assets_with(home.id, false, 0))), listed);
    EXPECT_TRUE(home.listed(AssetList::of_ledger(far.id, true)).empty());
}

TEST_F(LinkedAssetsTest, TheIssuerReachesNothingThatIsHeldOrAbroad) {
    const auto expect_out_of_reach = [&] {
        EXPECT_EQ(home.redeem(bond, 1, 1), "insufficient funds");
        EXPECT_EQ(home.call(AssetLedger::issuer, encode_redeem(bond.id, true, links_address(), 1)),
                  "insufficient funds");
        EXPECT_EQ(home.issue(bond, 3, 1), asset_exists_already);
    };
    const Bundle bundle = prepare_purchase();
    expect_out_of_reach();
    far.describe(bond);
    far.complete(bundle, home);
    expect_out_of_reach();
    EXPECT_EQ(far.redeem(bond, 2, 1), asset_not_described) << "that names an asset of this ledger";
    EXPECT_EQ(far.issue(bond, 2, 1), "");
    expect_abroad(bond, 1);
}

TEST_F(LinkedAssetsTest, AFullSupplyBlocksNoRefundAndNoReturn) {
    ASSERT_EQ(home.transfer(1, far, 2, coin, 10), "");
    const Bundle bundle = begin_coins();
    ASSERT_EQ(home.issue(coin, 1, (U256(1) << 255) - 101), "");
    EXPECT_EQ(home.call(1, encode_cancel(bundle)), "");
    EXPECT_EQ(far.transfer(2, home, 1, coin, 10), "");
    expect_abroad(coin, 0);
}

TEST_F(LinkedAssetsTest, TheyPassBetweenTwoOthersOnlyThroughTheirHome) {
    AssetLedger third(2);
    third.link_with(far);
    ASSERT_EQ(home.transfer(1, far, 2, coin, 40), "");
    const Bundle onward{
        .deadline = far.now() + 1000, .salt = 0, .moves = {far.move(2, third, 3, coin.name(), 1)}};
    EXPECT_EQ(far.call(2, encode_begin(onward)), "send the asset home first");
    EXPECT_EQ(far.call(2, encode_repay(correction(third, coin, 1))), "send the asset home first");
    expect_abroad(coin, 40);
}

TEST_F(LinkedAssetsTest, AParticipantWaitsForTheDescription) {
    const Bundle bundle = begin_coins();
    EXPECT_EQ(far.prepare(bundle, home), asset_not_described);
    far.describe(coin);
    ASSERT_EQ(far.prepare(bundle, home), "");
    ASSERT_EQ(home.call(1, encode_cancel(bundle)), "");
    ASSERT_EQ(far.finish(bundle, home), "");
    expect_abroad(coin, 0);
}

TEST_F(LinkedAssetsTest, AVoteBeforeTheDescriptionAbortsNothing) {
    const Bundle bundle = prepare_purchase();
    EXPECT_EQ(far.vote(bundle, home), asset_not_described);
    far.describe(bond);
    far.complete(bundle, home);
    expect_abroad(bond, 1);
}

TEST_F(LinkedAssetsTest, ABundleEndsWithoutAnyDescription) {
    const Bundle bundle = prepare_purchase();
    ASSERT_EQ(far.call(2, encode_cancel(bundle)), "");
    far.complete(bundle, home);
    expect_abroad(bond, 0);
}

TEST_F(LinkedAssetsTest, APaymentArrivesAgainAfterItsDescriptionWasLost) {
    const Bundle bundle = begin_coins();
    far.describe(coin);
    ASSERT_EQ(far.prepare(bundle, home), "");
    home.complete(bundle, far);
    far.restore();
    EXPECT_EQ(far.finish(bundle, home), asset_not_described);
    far.describe(coin);
    EXPECT_EQ(far.finish(bundle, home), "");
    expect_abroad(coin, 40);
}

TEST_F(LinkedAssetsTest, ACoordinatorThatLostAllStillCreditsWhatWasPaid) {
    const Bundle bundle = prepare_purchase();
    far.describe(bond);
    far.complete(bundle, home);
    far.restore();
    far.pass(2000);
    EXPECT_EQ(far.acknowledge(bundle, home), asset_not_described);
    far.describe(bond);
    EXPECT_EQ(far.acknowledge(bundle, home), "");
    expect_abroad(bond, 1);
}

TEST_F(LinkedAssetsTest, WhatIsNeverCreditedIsTakenBack) {
    const auto commit_after_abort = [&](AssetLedger& payer, uint64_t owner, AssetLedger& peer) {
        const Bundle bundle = payer.begin(owner, {payer.move(owner, peer, 3, bond.name(), 1)});
        peer.describe(bond);
        ASSERT_EQ(peer.prepare(bundle, payer), "");
        const Bytes vote = encode_vote(peer.id, bundle, peer.proof(bundle.name()));
        payer.back_up();
        ASSERT_EQ(payer.call(owner, encode_cancel(bundle)), "");
        ASSERT_EQ(peer.finish(bundle, payer), "");
        payer.restore();
        ASSERT_EQ(payer.call(owner, vote), "");
        ASSERT_EQ(payer.status(bundle.name()), BundleStatus::committed);
        ASSERT_EQ(payer.acknowledge(bundle, peer), "");
    };
    commit_after_abort(home, 1, far);
    expect_abroad(bond, 0);
    ASSERT_EQ(home.transfer(1, far, 2, bond, 1), "");
    commit_after_abort(far, 2, home);
    expect_abroad(bond, 1);
}

TEST_F(LinkedAssetsTest, OperatorsReleaseWhatIsMissing) {
    ASSERT_EQ(home.transfer(1, far, 2, bond, 1), "");
    far.restore();
    EXPECT_EQ(far.release(correction(home, bond, 1), 2), asset_not_described);
    far.describe(bond);
    EXPECT_EQ(far.release(correction(home, bond, 2), 2), asset_exists_already);
    EXPECT_EQ(far.release(correction(home, bond, 1), 2), "");
    expect_abroad(bond, 1);
    EXPECT_EQ(far.listed(AssetList::of_ledger(home.id, true)), std::vector{bond.name()});
}

TEST_F(LinkedAssetsTest, AnOldProofPaysNothingAfterARelease) {
    const Bundle bundle = begin_coins();
    far.describe(coin);
    ASSERT_EQ(far.prepare(bundle, home), "");
    home.complete(bundle, far);
    const Bytes kept = encode_finish(bundle, home.proof(bundle.name()));
    far.restore();
    far.pass(2000);
    far.describe(coin);
    ASSERT_EQ(far.release(correction(home, coin, 40), 2), "");
    EXPECT_EQ(far.call(2, kept), "");
    expect_abroad(coin, 40);
}

TEST_F(LinkedAssetsTest, AHomeThatLostTheAssetIssuesItAgainAndRepays) {
    ASSERT_EQ(home.transfer(1, far, 2, bond, 1), "");
    home.restore();
    EXPECT_EQ(far.transfer(2, home, 1, bond, 1), returns_too_much);
    ASSERT_EQ(home.issue(bond, 1, 1), "");
    EXPECT_EQ(home.transfer(1, far, 3, bond, 1), asset_exists_already);
    EXPECT_EQ(home.call(1, encode_repay(correction(far, bond, 1))), "");
    expect_abroad(bond, 1);
    EXPECT_EQ(home.listed(AssetList::of_ledger(far.id, true)), std::vector{bond.name()});
    EXPECT_EQ(far.transfer(2, home, 1, bond, 1), "");
}

TEST_F(LinkedAssetsTest, ALostRoundTripIsCorrectedWithoutTheIssuer) {
    ASSERT_EQ(home.transfer(1, far, 2, coin, 40), "");
    ASSERT_EQ(far.transfer(2, home, 1, coin, 40), "");
    home.restore();
    const Correction lost = correction(far, coin, 40);
    const auto approvals = AssetLedger::approve(release_text(home.id, lost, links_address()));
    EXPECT_NE(home.call(0, encode_release(lost, links_address(), {})), "");
    EXPECT_EQ(home.call(0, encode_release(lost, links_address(), approvals)), "");
    EXPECT_EQ(home.call(1, encode_repay(lost)), "another correction came first");
    for (const Total total : {Total::sent, Total::received})
        EXPECT_EQ(home.slot(total_slot(far.id, coin.name(), total)), U256(40));
    expect_abroad(coin, 0);
}

TEST_F(LinkedAssetsTest, WhatHasReturnedOnceDoesNotReturnAgain) {
    ASSERT_EQ(home.transfer(1, far, 2, coin, 40), "");
    far.back_up();
    ASSERT_EQ(far.transfer(2, home, 1, coin, 40), "");
    far.restore();
    EXPECT_EQ(far.transfer(2, home, 1, coin, 1), returns_too_much);
    EXPECT_EQ(far.call(2, encode_repay(correction(home, coin, 40))), "");
    expect_abroad(coin, 0);
}

TEST_F(LinkedAssetsTest, APeerUnderOlderRulesGetsNoneUntilItsVote) {
    AssetLedger old(2, {7});
    old.link_with(home);
    EXPECT_EQ(home.transfer(1, old, 2, coin, 40), returns_too_much);
    const Bundle purchase =
        old.begin(2, {old.move(2, home, 1, old.id, 9), home.move(1, old, 2, coin.name(), 40)});
    ASSERT_EQ(home.call(1, encode_agree(purchase.name())), "");
    ASSERT_EQ(home.prepare(purchase, old, 1), "");
    old.complete(purchase, home);
    EXPECT_EQ(home.holding(coin, 1), U256(100));
    old.adopt_newest_rules();
    EXPECT_EQ(home.transfer(1, old, 2, coin, 40), "");
}

TEST_F(LinkedAssetsTest, TokensFromRules5NeverBecomeAnAsset) {
    AssetLedger old(2, {5});
    const IssuedAsset future = old.asset(1);
    Bundle forged{.deadline = old.now() + 1000,
                  .salt = 0,
                  .moves = {far.move(2, far, 2, far.id, 1), far.move(2, old, 2, future.name(), 7)}};
    forged.moves.back().from_ledger = future.name();
    old.link_with(far);
    // A dishonest coordinator: its state has a commit that no call has made.
    const U256 commit = encode_status({.status = BundleStatus::committed});
    OrderedPayload payload = far.chain.payload({});
    payload.given = std::make_shared<const DevOverrides>(
        DevOverrides{.accounts = {{.address = links_address(),
                                   .slots = {{status_slot(forged.name()), commit}}}}});
    far.chain.ledger().execute(payload);
    ASSERT_EQ(old.finish(forged, far), "");
    ASSERT_EQ(old.holding(future, 2), U256(7));
    old.adopt_newest_rules();
    EXPECT_EQ(old.describe(future), "money with that name is here");
    EXPECT_EQ(old.issue(future, 1, 7), "money with that name is here");
    EXPECT_EQ(old.redeem(future, 2, 7), asset_not_described);
}

TEST_F(LinkedAssetsTest, ALedgerThatNamesItsMoneyAfterAnAssetGainsNothing) {
    chain::Genesis genesis = AssetLedger::genesis_of(2);
    genesis.alloc[links_address()].storage[family_slot()] = coin.name();
    AssetLedger forger(genesis);
    forger.link_with(home);
    forger.link_with(far);
    EXPECT_EQ(forger.output_of(abi::call_to(this_ledger_signature).take()),
              abi::Encoder().hash(forger.id).hash(coin.name()).take());
    EXPECT_EQ(forger.describe(coin), "money with that name is here");
    EXPECT_EQ(forger.transfer(2, home, 2, coin, 1), returns_too_much);
    EXPECT_EQ(forger.transfer(2, far, 2, coin, 1), returns_too_much);
}

TEST_F(HomesTest, AnAssetHasOnePartAsItsHomeAndMovesNoAccount) {
    const Address owner = account_address(0);
    const IssuedAsset coin{.home = parts[0]->id, .issuer = owner, .id = {}, .is_unique = false};
    const auto send_coins = [&](LinkedLedger& from, LinkedLedger& to) {
        Bundle bundle = homeward_bundle(from, {.account = owner, .balance = 5, .home = to.id});
        bundle.moves.front().asset = coin.name();
        EXPECT_EQ(from.call(mover, encode_begin(bundle)), "somebody does not agree");
        if (auto why = from.call(0, encode_begin(bundle)); !why.empty()) return why;
        EXPECT_EQ(to.call(mover, encode_describe(coin)), "");
        return relay_bundle(bundle);
    };
    ASSERT_EQ(parts[0]->call(0, encode_issue({}, false, owner, 10)), "");
    spread_all({0, 1, 0});
    EXPECT_EQ(send_coins(*parts[0], *parts[1]), "");
    EXPECT_EQ(parts[0]->slot(remote_balance_slot(parts[1]->id, coin.name())), U256(5));
    EXPECT_EQ(pay(*parts[0], 0, plain_address(1), 1), "") << "its money has not left";
    EXPECT_EQ(send_coins(*parts[1], *parts[2]), "send the asset home first");
}

}  // namespace
}  // namespace holdfast::ledger
