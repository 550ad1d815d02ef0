// A relayer sends steps for the bundles of strangers. They must not spend its own money.
#include <gtest/gtest.h>

#include "links/relayer.h"
#include "links/testing/relayed_ledgers.h"

namespace holdfast::links {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::BundleStatus;
using ledger::testing::account_address;
using ledger::testing::ether;

class RelayersMoney : public ::testing::TestWithParam<uint64_t> {
  protected:
    static constexpr uint64_t stranger = 2, within_s = 60;

    RelayersMoney() {
        EXPECT_EQ(bank.admit(shop), "");
        EXPECT_EQ(shop.admit(bank), "");
        bundle = {.deadline = bank.chain.ledger().head_block().header.timestamp + within_s,
                  .salt = 1,
                  .moves = {to_stranger(bank, payer), to_stranger(shop, relayer_key)}};
        EXPECT_EQ(bank.call(payer, ledger::encode_begin(bundle)), "");
    }
    static chain::Genesis genesis_of(uint64_t chain_id) {
        chain::Genesis genesis = make_ledger(chain_id);
        genesis.rules = {GetParam()};
        return genesis;
    }
    static chain::Move to_stranger(const TestLedger& on, uint64_t from) {
        return {.from_ledger = on.id,
                .from = account_address(from),
                .to_ledger = on.id,
                .to = account_address(stranger),
                .asset = on.id,
                .amount = ether};
    }
    Relayer::Round relay(int rounds = 6) {
        QueryCounts queries;
        Ledgers both({place_of("bank", bank, relayer_key, queries),
                      place_of("shop", shop, relayer_key, queries)});
        Relayer relayer(both);
        Relayer::Round last;
        for (Instant now{1h}; rounds > 0; --rounds) last = relayer.relay(now += 1s);
        return last;
    }
    void agree() { EXPECT_EQ(shop.call(relayer_key, ledger::encode_agree(bundle.name())), ""); }
    /// To the shop, that looks like a coordinator that commits without its vote.
    void commit_and_restore_shop() {
        const auto backup = env::copy_of(*shop.chain.store);
        agree();
        relay();
        EXPECT_EQ(bank.status(bundle.name()), BundleStatus::committed);
        shop.chain.restart_from_copy(backup);
    }
    U256 spent() { return at_first - shop.balance(account_address(relayer_key)); }
    static bool implies_consent() { return GetParam() < 8; }

    TestLedger bank{genesis_of(2000)}, shop{genesis_of(2001)};
    U256 at_first = shop.balance(account_address(relayer_key));
    chain::Bundle bundle;
};

TEST_P(RelayersMoney, IsNotHeldAndTheBundleEndsAtItsDeadline) {
    relay();
    for (TestLedger* one : {&bank, &shop}) one->pass(2 * within_s);
    relay(1);
    EXPECT_EQ(bank.status(bundle.name()), BundleStatus::aborted);
    EXPECT_EQ(spent(), U256{});
}

TEST_P(RelayersMoney, PaysWithItsConsent) {
    agree();
    relay();
    EXPECT_EQ(shop.status(bundle.name()), BundleStatus::committed);
    EXPECT_EQ(spent(), ether);
}

TEST_P(RelayersMoney, PaysAnUnknownCommitOnlyWithItsConsent) {
    commit_and_restore_shop();
    EXPECT_EQ(relay().problems.size(), 1U);
    EXPECT_EQ(spent(), U256{});
    agree();
    relay();
    EXPECT_EQ(spent(), ether);
}

TEST_P(RelayersMoney, IsSafeFromItsOwnPrepareFromRulesEightOn) {
    EXPECT_EQ(shop.call(relayer_key, ledger::encode_prepare(bundle, bank.proof(bundle.name()))),
              implies_consent() ? "" : "somebody does not agree");
    relay();
    EXPECT_EQ(shop.status(bundle.name()),
              implies_consent() ? BundleStatus::committed : BundleStatus::unknown);
}

TEST_P(RelayersMoney, IsSafeFromItsOwnFinishFromRulesEightOn) {
    commit_and_restore_shop();
    EXPECT_EQ(shop.call(relayer_key, ledger::encode_finish(bundle, bank.proof(bundle.name()))),
              implies_consent() ? "" : "somebody does not agree");
}

// A third ledger of the stranger's never reports, so the bank cannot forget the bundle.
TEST_P(RelayersMoney, SeldomPaysForAStepWithoutEffect) {
    TestLedger silent{genesis_of(2002)};
    ASSERT_EQ(bank.admit(silent), "");
    ASSERT_EQ(silent.admit(bank), "");
    bundle.moves = {to_stranger(bank, payer), to_stranger(shop, payer), to_stranger(silent, payer)};
    const Hash32 name = bundle.name();
    ASSERT_EQ(bank.call(payer, ledger::encode_begin(bundle)), "");
    for (TestLedger* one : {&shop, &silent})
        ASSERT_EQ(one->call(payer, ledger::encode_agree(name)), "");
    ASSERT_EQ(silent.call(payer, ledger::encode_prepare(bundle, bank.proof(name))), "");
    ASSERT_EQ(bank.call(payer, ledger::encode_vote(silent.id, bundle, silent.proof(name))), "");
    relay();
    ASSERT_EQ(shop.status(name), BundleStatus::committed);
    for (TestLedger* one : {&bank, &shop}) one->pass(2 * within_s);
    ASSERT_EQ(shop.call(payer, ledger::encode_forget(bundle)), "");

    const auto calls = [this] { return shop.chain.account(account_address(relayer_key)).nonce; };
    const uint64_t before = calls();
    relay(120);
    EXPECT_EQ(calls() - before, 7U);
}

TEST_P(RelayersMoney, DoesNotAdmitALedgerThatMayBeKnown) {
    TestLedger third{genesis_of(2002)};
    for (TestLedger* one : {&bank, &shop}) ASSERT_EQ(one->admit(third), "");
    bundle.moves = {to_stranger(bank, payer), to_stranger(third, payer)};
    bundle.moves.back().to_ledger = shop.id;
    ASSERT_EQ(bank.call(payer, ledger::encode_begin(bundle)), "");
    QueryCounts queries{.fails_to_list_links = true};
    Ledgers all({place_of("bank", bank, relayer_key, queries),
                 place_of("shop", shop, relayer_key, queries),
                 place_of("third", third, relayer_key, queries)});
    const auto round = Relayer(all).relay(Instant{1h});
    EXPECT_EQ(round.sent, 0U);
    EXPECT_FALSE(round.problems.empty());
    for (const auto& [ledger, why] : round.problems) EXPECT_NE(why.code, errc::no_link) << ledger;
}

INSTANTIATE_TEST_SUITE_P(Rules, RelayersMoney, ::testing::Values(5, 6, 7, 8));

}  // namespace
}  // namespace holdfast::links
