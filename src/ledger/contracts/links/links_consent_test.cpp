// A contract that has called `agree` gets an answer for each bundle that is never held.
#include <gtest/gtest.h>

#include "crypto/hash.h"
#include "ledger/testing/linked_ledgers.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

class Consents : public ::testing::Test {
  protected:
    static constexpr uint64_t buyer = 1, seller = 2, within_s = 600;

    explicit Consents(chain::RuleSet rules = chain::newest_rules)
        : registry(genesis_of(7001, rules)), bank(genesis_of(7002, rules)) {
        EXPECT_EQ(registry.admit(bank), "");
        EXPECT_EQ(bank.admit(registry), "");
    }

    /// The escrow is a contract that passes each call on to the links contract.
    static chain::Genesis genesis_of(uint64_t chain_id, chain::RuleSet rules) {
        chain::Genesis genesis = make_genesis();
        genesis.chain_id = chain_id;
        genesis.rules = rules;
        genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
        // calldatacopy(0, 0, size); call(gas, links, 0, 0, size, 0, 32); return(0, 32)
        Bytes code = from_hex("365f5f3760205f365f5f73").value();
        append(code, links_address().view());
        append(code, from_hex("5af160205ff3").value());
        genesis.alloc[escrow()].code = std::move(code);
        return genesis;
    }
    static Address escrow() { return plain_address(1); }

    void as_escrow(Bytes call) {
        registry.chain.execute({make_transaction({.from = seller,
                                                  .nonce = registry.nonce(seller),
                                                  .to = escrow(),
                                                  .data = std::move(call),
                                                  .gas_limit = 1'000'000,
                                                  .tip = {},
                                                  .cap = {}},
                                                 registry.chain.genesis().chain_id)});
    }
    chain::BundleStatus response_to(const Hash32& name) {
        const auto claimed =
            simulate(registry.chain.reader(), registry.chain.genesis(),
                     registry.chain.ledger().head(), {.to = escrow(), .data = encode_claim(name)});
        return static_cast<chain::BundleStatus>(claimed->output.back());
    }

    static chain::Move on(const LinkedLedger& ledger, const Address& from, const U256& amount) {
        return {.from_ledger = ledger.id,
                .from = from,
                .to_ledger = ledger.id,
                .to = account_address(seller),
                .asset = ledger.id,
                .amount = amount};
    }
    static chain::Move price(const LinkedLedger& ledger) {
        return on(ledger, account_address(buyer), ether);
    }
    chain::Bundle agreed(std::vector<chain::Move> moves) {
        const chain::Bundle bundle{
            .deadline = bank.chain.ledger().head_block().header.timestamp + within_s,
            .salt = ++salt,
            .moves = std::move(moves)};
        as_escrow(encode_agree(bundle.name()));
        return bundle;
    }
    /// This ledger decides; the escrow has no move; this ledger has none.
    std::vector<chain::Bundle> unusual_bundles() {
        return {agreed({price(registry), on(registry, escrow(), {})}),
                agreed({price(bank), price(registry)}), agreed({price(bank)})};
    }

    LinkedLedger registry, bank;
    uint64_t salt = 0;
};

TEST_F(Consents, RefuseEndsTheConsentToAnyBundle) {
    for (const chain::Bundle& bundle : unusual_bundles()) {
        as_escrow(encode_refuse(bundle));
        EXPECT_EQ(response_to(bundle.name()), chain::BundleStatus::refused);
    }
}

TEST_F(Consents, RetractNeedsOnlyTheName) {
    const Hash32 nonsense = crypto::sha256(view_of("no bundle"));
    as_escrow(encode_agree(nonsense));
    as_escrow(encode_retract(nonsense));
    EXPECT_EQ(response_to(nonsense), chain::BundleStatus::refused);

    const chain::Bundle bundle = agreed({price(registry), on(registry, escrow(), {})});
    as_escrow(encode_retract(bundle.name()));
    EXPECT_TRUE(registry.call(buyer, encode_begin(bundle)).ends_with("does not agree"));
}

TEST_F(Consents, WhatIsHeldOrPaidCannotBeRetracted) {
    const chain::Bundle bundle = agreed({price(bank), on(registry, escrow(), {})});
    const Hash32 name = bundle.name();
    const auto try_both = [&] {
        as_escrow(encode_retract(name));
        as_escrow(encode_refuse(bundle));
        return response_to(name);
    };
    ASSERT_EQ(bank.call(buyer, encode_begin(bundle)), "");
    ASSERT_EQ(registry.call(buyer, encode_prepare(bundle, bank.proof(name))), "");
    registry.pass(within_s);
    EXPECT_EQ(try_both(), chain::BundleStatus::unknown);
    ASSERT_EQ(bank.call(buyer, encode_vote(registry.id, bundle, registry.proof(name))), "");
    ASSERT_EQ(registry.call(buyer, encode_finish(bundle, bank.proof(name))), "");
    ASSERT_EQ(registry.call(buyer, encode_forget(bundle)), "");
    EXPECT_EQ(try_both(), chain::BundleStatus::committed);
}

TEST_F(Consents, AContractThatShouldPayLearnsOfAFailure) {
    const chain::Bundle bundle = agreed({price(bank), on(registry, escrow(), 1), price(registry)});
    ASSERT_EQ(registry.call(buyer, encode_refuse(bundle)), "");
    EXPECT_EQ(response_to(bundle.name()), chain::BundleStatus::refused);
}

class ConsentsUnderRulesSeven : public Consents {
  protected:
    ConsentsUnderRulesSeven() : Consents({7}) {}
};

TEST_F(ConsentsUnderRulesSeven, StayAsTheyWere) {
    for (const chain::Bundle& bundle : unusual_bundles()) {
        as_escrow(encode_refuse(bundle));
        EXPECT_EQ(response_to(bundle.name()), chain::BundleStatus::unknown);
    }
    EXPECT_EQ(registry.call(buyer, encode_retract({})), unknown_function);
}

}  // namespace
}  // namespace holdfast::ledger
