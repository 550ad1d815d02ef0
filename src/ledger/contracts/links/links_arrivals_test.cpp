// Of the bundles with one key, one arrives, whatever their coordinator has lost.
#include "ledger/contracts/links/links_arrivals.h"

#include <gtest/gtest.h>

#include "ledger/testing/asset_ledgers.h"

namespace holdfast::ledger {
namespace {

class KeyedBundles : public ::testing::Test {
  protected:
    static constexpr uint64_t payer = 1, receiver = 2, key = key_salt_mark | 5, within_s = 1000;

    explicit KeyedBundles(chain::RuleSet rules = chain::newest_rules) : bank(1), shop(2, rules) {
        bank.link_with(shop);
    }

    /// Each has another amount, and so another name.
    chain::Bundle begun(uint64_t salt = key, uint64_t from = payer, uint64_t to = receiver) {
        const chain::Bundle bundle{.deadline = bank.now() + within_s,
                                   .salt = salt,
                                   .moves = {bank.move(from, shop, to, bank.id, ++amount)}};
        EXPECT_EQ(bank.call(from, encode_begin(bundle)), "");
        return bundle;
    }
    chain::Bundle prepared(uint64_t salt = key, uint64_t from = payer, uint64_t to = receiver) {
        const chain::Bundle bundle = begun(salt, from, to);
        EXPECT_EQ(shop.prepare(bundle, bank), "");
        return bundle;
    }
    bool is_held(const chain::Bundle& bundle) {
        return shop.status(bundle.name()) == chain::BundleStatus::held;
    }
    Bytes query(uint64_t salt = key) {
        return encode_arrival_of({.ledger = bank.id,
                                  .from = testing::account_address(payer),
                                  .to = testing::account_address(receiver),
                                  .salt = salt});
    }
    Hash32 arrival(uint64_t salt = key) { return {shop.call_view(query(salt)).to_big_endian()}; }

    testing::AssetLedger bank, shop;
    uint64_t amount = 0;
};

TEST_F(KeyedBundles, ARestartedCoordinatorCannotPayAgain) {
    bank.back_up();
    const chain::Bundle first = prepared();
    bank.complete(first, shop);
    bank.restore();
    const chain::Bundle second = prepared();
    EXPECT_EQ(shop.status(second.name()), chain::BundleStatus::refused);
    bank.complete(second, shop);
    EXPECT_EQ(bank.status(second.name()), chain::BundleStatus::aborted);
    EXPECT_EQ(shop.slot(token_slot(bank.id, testing::account_address(receiver))), U256(1));
    EXPECT_EQ(arrival(), first.name());
}

TEST_F(KeyedBundles, OutlastTheirBundles) {
    const chain::Bundle bundle = prepared();
    bank.complete(bundle, shop);
    shop.pass(2 * within_s);
    EXPECT_EQ(shop.call(payer, encode_forget(bundle)), "");
    EXPECT_EQ(shop.status(bundle.name()), chain::BundleStatus::unknown);
    EXPECT_EQ(arrival(), bundle.name());
}

TEST_F(KeyedBundles, AHeldBundleHasItsKeyUntilItIsAborted) {
    const chain::Bundle first = prepared(), second = begun();
    EXPECT_EQ(shop.prepare(second, bank), "another bundle with its key is still held");
    EXPECT_EQ(bank.call(payer, encode_cancel(first)), "");
    EXPECT_EQ(shop.finish(first, bank), "");
    EXPECT_EQ(arrival(), Hash32{});
    EXPECT_EQ(shop.prepare(second, bank), "");
    EXPECT_TRUE(is_held(second));
}

TEST_F(KeyedBundles, AnOldProofCannotRefuseACommitThatTheReceiverHasLost) {
    const chain::Bundle first = prepared();
    shop.back_up();
    EXPECT_EQ(bank.call(payer, encode_cancel(first)), "");
    EXPECT_EQ(shop.finish(first, bank), "");
    const chain::Bundle second = begun();
    const auto old_proof = bank.proof(second.name());
    EXPECT_EQ(shop.prepare(second, bank), "");
    bank.complete(second, shop);
    shop.restore();
    EXPECT_NE(shop.call(payer, encode_prepare(second, old_proof)), "");
    EXPECT_EQ(shop.finish(second, bank), "");
    EXPECT_EQ(shop.status(second.name()), chain::BundleStatus::committed);
}

TEST_F(KeyedBundles, ACommitOutlastsAnAbortThatTheReceiverHadLost) {
    const chain::Bundle first = prepared();
    shop.back_up();
    EXPECT_EQ(bank.call(payer, encode_cancel(first)), "");
    EXPECT_EQ(shop.finish(first, bank), "");
    const chain::Bundle second = prepared();
    bank.complete(second, shop);
    shop.restore();
    EXPECT_EQ(shop.finish(second, bank), "");
    EXPECT_EQ(shop.finish(first, bank), "");
    EXPECT_EQ(arrival(), second.name());
}

TEST_F(KeyedBundles, OtherAccountsAndSaltsAreFree) {
    prepared();
    EXPECT_TRUE(is_held(prepared(key + 1)));
    EXPECT_TRUE(is_held(prepared(key, receiver, receiver)));
    EXPECT_TRUE(is_held(prepared(key, payer, payer)));
    for (int i = 0; i < 2; ++i) EXPECT_TRUE(is_held(prepared(5)));
    EXPECT_EQ(arrival(5), Hash32{});
}

class KeyedBundlesUnderRules7 : public KeyedBundles {
  protected:
    KeyedBundlesUnderRules7() : KeyedBundles(chain::RuleSet{7}) {}
};

TEST_F(KeyedBundlesUnderRules7, ASaltIsNoKey) {
    for (int i = 0; i < 2; ++i) EXPECT_TRUE(is_held(prepared()));
    EXPECT_EQ(shop.call(payer, query()), unknown_function);
    shop.adopt_newest_rules();
    EXPECT_EQ(arrival(), Hash32{});
}

}  // namespace
}  // namespace holdfast::ledger
