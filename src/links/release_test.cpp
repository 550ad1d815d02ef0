// A lost payment arrives by its old proof, or the operators release it, but never both.
#include <gtest/gtest.h>

#include "links/lost_payments.h"
#include "links/open_payments.h"
#include "links/testing/restarting_world.h"

namespace holdfast::links {
namespace {

using ledger::encode_begin, ledger::encode_finish;
using testing::RestartingLedger;

constexpr uint64_t window_s = uint64_t{3} * 86'400;

/// Ann has paid 500 from the bank to the branch, and the branch has lost that.
class Release : public ::testing::Test, protected testing::RestartingWorld {
  protected:
    Release() {
        arrival = pay_for_proof(500);
        for (Bytes& one : small_arrivals) one = pay_for_proof(1);
        rest();
        timely_arrival = pay_for_proof(1, 2 * window_s);
        branch.restart_from(backup);
    }

    /// Returns the call that credits the payment.
    Bytes pay_for_proof(const U256& amount, uint64_t within_s = timeout_s) {
        const auto bundle = bundle_of({move(bank, ann, branch, ann, bank.id, amount)}, within_s);
        EXPECT_TRUE(bank.call(ann, encode_begin(bundle)));
        relay_all();
        return encode_finish(bundle, bank.statement(bundle));
    }
    Bytes approved_release() {
        const U256 number = branch.slot(total_slot(bank.id, bank.id, ledger::Total::releases));
        const ledger::Correction it{
            .ledger = bank.id, .asset = bank.id, .number = number.low64(), .amount = 500};
        const Address to = ledger::testing::account_address(ann);
        return encode_release(
            it, to, RestartingLedger::approvals_of(release_text(branch.instance(), it, to)));
    }

    U256 received() { return branch.holding(bank.id, ann); }

    RestartingLedger::Backup backup = branch.back_up();
    Bytes arrival;
    /// Any account can make as many of these as it likes, with a dishonest ledger of its own.
    std::array<Bytes, 2> small_arrivals;
    Bytes timely_arrival;
};

TEST_F(Release, IsVoidIfThePaymentArrivesFirst) {
    ASSERT_EQ(differences().at(0).amount, U256(502));
    const Bytes release = approved_release();
    ASSERT_TRUE(branch.call(ann, arrival));
    EXPECT_FALSE(branch.call(ben, release));
    EXPECT_EQ(received(), U256(500));
}

TEST_F(Release, IsVoidedForThreeDaysAtMost) {
    ASSERT_TRUE(branch.call(ben, small_arrivals[0]));
    pass(window_s - 1);
    const Bytes early = approved_release();
    ASSERT_TRUE(branch.call(ben, small_arrivals[1]));
    EXPECT_FALSE(branch.call(ann, early));

    pass(1);
    const Bytes release = approved_release();
    ASSERT_TRUE(branch.call(ben, arrival));
    EXPECT_EQ(received(), U256(2)) << "only the operators can pay it now";
    EXPECT_EQ(differences().at(0).amount, U256(500));
    ASSERT_TRUE(branch.call(ben, timely_arrival));
    EXPECT_EQ(received(), U256(3));
    EXPECT_TRUE(branch.call(ann, release));
    EXPECT_EQ(received(), U256(503));
    EXPECT_TRUE(differences().empty());
}

TEST_F(Release, IsNotVoidedLaterThroughALostCoordinator) {
    const auto bundle = bundle_of(
        {move(branch, ann, bank, ann, bank.id, 0), move(bank, ann, branch, ann, bank.id, 7)});
    ASSERT_TRUE(bank.call(ann, ledger::encode_agree(bundle.name())));
    ASSERT_TRUE(branch.call(ann, encode_begin(bundle)));
    relay_all();
    const Bytes paid = ledger::encode_acknowledge(bank.id, bundle, bank.statement(bundle));
    branch.restart_from(backup);
    ASSERT_TRUE(branch.call(ben, small_arrivals[0]));
    pass(window_s);

    const Bytes release = approved_release();
    ASSERT_TRUE(branch.call(ben, paid));
    EXPECT_TRUE(branch.call(ann, release));
    EXPECT_EQ(received(), U256(501));
}

TEST_F(Release, IsNotNeededAfterTheNextRestart) {
    ASSERT_TRUE(branch.call(ben, small_arrivals[0]));
    pass(window_s);
    branch.restart_from(branch.back_up());
    pass(window_s);
    ASSERT_TRUE(branch.call(ann, arrival));
    EXPECT_EQ(received(), U256(501));
}

TEST_F(Release, MustWaitForWhatAFastPayerHasForgotten) {
    const auto wait_s = [this] {
        return seconds_until_forgotten_expire(comparison_of(bank, branch).one, bank.now(),
                                              branch.now())
            .value();
    };
    relay_all();
    const auto before = branch.back_up();
    const Bytes late = pay_for_proof(7);
    bank.clock_ahead_s = 1000;
    pass(0);
    EXPECT_EQ(wait_s(), 0U) << "the bundle is still open";
    relay_all();
    branch.restart_from(before);
    EXPECT_EQ(differences().at(0).amount, U256(509)) << "with 7 that can still arrive";
    EXPECT_EQ(wait_s(), timeout_s);
    pass(timeout_s - 1);
    EXPECT_EQ(wait_s(), 1U);
    pass(1);
    EXPECT_EQ(wait_s(), 0U);
    ASSERT_TRUE(correct(differences().at(0)));
    ASSERT_TRUE(branch.call(ann, late));
    EXPECT_EQ(received(), U256(1));

    bank.clock_ahead_s = uint64_t{1} << 60;
    EXPECT_GT(wait_s(), 0U) << "the search ends";
}

/// The branch has lost a payment that is past its deadline, and that the bank still remembers.
class RememberedPayment : public Release {
  protected:
    RememberedPayment() {
        relay_all();
        const auto before = branch.back_up();
        late = pay_for_proof(7);
        branch.restart_from(before);
        pass(timeout_s);
    }
    /// The payment then arrives exactly if it was called restorable.
    void expect_restorable(uint64_t amount) {
        const Comparison it = comparison_of(bank, branch);
        const auto lost =
            lost_payments({it.other, branch.instance(), branch.now()}, it.all).value();
        EXPECT_EQ(lost.empty() ? U256() : lost.front().restorable, U256(amount));
        const U256 before = received();
        branch.call(ann, late);
        EXPECT_EQ(received() - before, U256(amount));
    }

    Bytes late;
};

TEST_F(RememberedPayment, CanBeRestored) {
    expect_restorable(7);
}

TEST_F(RememberedPayment, CannotBeRestoredAfterARelease) {
    ASSERT_TRUE(branch.call(ann, approved_release()));
    expect_restorable(0);
}

TEST_F(RememberedPayment, CannotBeRestoredThreeDaysAfterAnotherOne) {
    ASSERT_TRUE(branch.call(ben, small_arrivals[0]));
    pass(window_s);
    expect_restorable(0);
}

TEST_F(RememberedPayment, IsNotLostIfTheReceiverHasOnlyForgottenIt) {
    const auto open =
        comparison_of(bank, branch).one.open_bundles([](const Hash32&) { return false; });
    ASSERT_TRUE(branch.call(ann, late));
    for (const auto& [name, bundle] : open.value()) branch.call(ann, ledger::encode_forget(bundle));
    expect_restorable(0);
}

class LackOfCertificates : public ::testing::Test, protected testing::RestartingWorld {};

TEST_F(LackOfCertificates, AtThePayerShowsNoMissingMoney) {
    const auto bundle = bundle_of(
        {move(shop, ann, bank, ann, shop.id, 1), move(bank, ann, shop, ann, bank.id, 500)});
    ASSERT_TRUE(bank.call(ann, ledger::encode_agree(bundle.name())));
    const auto certified = bank.back_up();
    ASSERT_TRUE(shop.call(ann, encode_begin(bundle)));
    const Bytes prepare = ledger::encode_prepare(bundle, shop.statement(bundle));
    ASSERT_TRUE(bank.call(ann, prepare));
    ASSERT_TRUE(shop.call(ann, ledger::encode_vote(bank.id, bundle, bank.statement(bundle))));

    bank.chain.restart_from_copy(certified);
    bank.chain.ledger().execute(bank.chain.payload(testing::links_calls(
        bank.chain, ann, {prepare, encode_finish(bundle, shop.statement(bundle))})));
    ASSERT_EQ(bank.slot(total_slot(shop.id, bank.id, ledger::Total::sent)), U256(500));
    EXPECT_TRUE(differences().empty());
}

TEST_F(LackOfCertificates, AtTheReceiverShowsNoDebt) {
    const auto bundle = bundle_of({move(bank, ann, shop, ann, bank.id, 500)});
    ASSERT_TRUE(bank.call(ann, encode_begin(bundle)));
    ASSERT_TRUE(shop.call(ann, ledger::encode_prepare(bundle, bank.statement(bundle))));
    ASSERT_TRUE(bank.call(ann, ledger::encode_vote(shop.id, bundle, shop.statement(bundle))));

    auto uncertified = shop.chain.payload(testing::links_calls(
        shop.chain, ann,
        {encode_finish(bundle, bank.statement(bundle)), ledger::encode_forget(bundle)}));
    uncertified.time_ms = (bundle.deadline + window_s) * 1000;
    shop.chain.ledger().execute(uncertified);
    ASSERT_EQ(shop.holding(bank.id, ann), U256(500));
    ASSERT_TRUE(shop.slot(ledger::open_count_slot()).is_zero());
    EXPECT_FALSE(audit().contains(Finding::Outcome::differs));
}

}  // namespace
}  // namespace holdfast::links
