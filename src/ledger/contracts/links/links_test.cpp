// Bundles between ledgers, step by step.
#include <gtest/gtest.h>

#include "ledger/contracts/links/links_homes.h"
#include "ledger/queries/link_proof.h"
#include "ledger/testing/linked_ledgers.h"
#include "ledger/testing/test_code.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Bundle;
using chain::BundleStatus;

constexpr uint64_t alice = 1, bob = 2, relayer = 3;
constexpr uint64_t soon = 600;

chain::Genesis make_side(uint64_t chain_id, chain::EngineKind engine) {
    chain::Genesis genesis = make_genesis();
    genesis.chain_id = chain_id;
    genesis.engine = engine;
    genesis.rules = chain::newest_rules;
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    return genesis;
}

class LinksTest : public ::testing::Test {
  protected:
    LinksTest() {
        EXPECT_EQ(first.admit(second), "");
        EXPECT_EQ(second.admit(first), "");
    }
    [[nodiscard]] uint64_t deadline() {
        return first.chain.ledger().head_block().header.timestamp + soon;
    }
    /// Alice on the first ledger pays Bob on the second.
    Bundle payment(const U256& amount) {
        return {.deadline = deadline(),
                .salt = ++salt,
                .moves = {{.from_ledger = first.id,
                           .from = account_address(alice),
                           .to_ledger = second.id,
                           .to = account_address(bob),
                           .asset = first.id,
                           .amount = amount}}};
    }
    /// Moves Bob's money on the second ledger, in that ledger's own money.
    chain::Move from_bob(const LinkedLedger& to_ledger, uint64_t to, const U256& amount) {
        return {.from_ledger = second.id,
                .from = account_address(bob),
                .to_ledger = to_ledger.id,
                .to = account_address(to),
                .asset = second.id,
                .amount = amount};
    }
    /// All steps of a bundle, sent by an account that has no part in it.
    void relay_bundle(const Bundle& bundle) {
        const Hash32 name = bundle.name();
        ASSERT_EQ(second.call(relayer, encode_prepare(bundle, first.proof(name))), "");
        ASSERT_EQ(first.call(relayer, encode_vote(second.id, bundle, second.proof(name))), "");
        ASSERT_EQ(second.call(relayer, encode_finish(bundle, first.proof(name))), "");
        if (decode_status(first.slot(status_slot(name))).awaited == 0) return;
        ASSERT_EQ(first.call(relayer, encode_acknowledge(second.id, bundle, second.proof(name))),
                  "");
    }
    /// A ledger whose members invented a genesis with this value in the links contract. The first
    /// ledger knows it.
    LinkedLedger make_dishonest_ledger(const Hash32& slot, const U256& value) {
        chain::Genesis genesis = make_side(1003, chain::EngineKind::raft);
        genesis.alloc[links_address()] = {
            .balance = 1, .nonce = 0, .code = {}, .storage = {{slot, {value.to_big_endian()}}}};
        LinkedLedger dishonest_ledger(genesis);
        EXPECT_EQ(dishonest_ledger.admit(first), "");
        EXPECT_EQ(first.admit(dishonest_ledger), "");
        return dishonest_ledger;
    }
    U256 of_bob() { return second.call_view(encode_balance_of(first.id, account_address(bob))); }

    LinkedLedger first{make_side(1001, chain::EngineKind::raft)};
    LinkedLedger second{make_side(1002, chain::EngineKind::bft)};
    uint64_t salt = 0;
};

TEST_F(LinksTest, MoneyArrivesAsATokenAndComesBack) {
    const U256 before = first.balance(account_address(alice));
    const Bundle there = payment(ether * U256(5));
    ASSERT_EQ(first.call(alice, encode_begin(there)), "");
    EXPECT_EQ(first.status(there.name()), BundleStatus::preparing);
    relay_bundle(there);
    EXPECT_EQ(first.status(there.name()), BundleStatus::committed);
    EXPECT_EQ(second.status(there.name()), BundleStatus::committed);
    EXPECT_EQ(first.balance(account_address(alice)), before - ether * U256(5));
    EXPECT_EQ(of_bob(), ether * U256(5));
    EXPECT_EQ(first.call_view(encode_money_with(second.id, first.id)), ether * U256(5));

    ASSERT_EQ(second.call(bob, encode_send(first.id, account_address(relayer), ether)), "");
    Bundle back{.deadline = deadline(), .salt = 1, .moves = {there.moves}};
    std::swap(back.moves[0].from_ledger, back.moves[0].to_ledger);
    back.moves[0].from = account_address(bob);
    back.moves[0].to = account_address(alice);
    EXPECT_EQ(second.call(bob, encode_begin(back)), "insufficient funds") << "one was given away";
    back.moves[0].amount = ether * U256(4);
    ASSERT_EQ(second.call(bob, encode_begin(back)), "");
    const Hash32 name = back.name();
    ASSERT_EQ(first.call(relayer, encode_prepare(back, second.proof(name))), "");
    ASSERT_EQ(second.call(relayer, encode_vote(first.id, back, first.proof(name))), "");
    ASSERT_EQ(first.call(relayer, encode_finish(back, second.proof(name))), "");
    EXPECT_EQ(first.balance(account_address(alice)), before - ether);
    EXPECT_EQ(second.call_view(encode_supply_of(first.id)), ether);
}

TEST_F(LinksTest, WhoeverGoesBackGetsEverything) {
    const U256 before = first.balance(account_address(alice));
    const Bundle bundle = payment(ether);
    const Hash32 name = bundle.name();
    ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
    ASSERT_EQ(second.call(relayer, encode_prepare(bundle, first.proof(name))), "");
    EXPECT_EQ(first.call(relayer, encode_cancel(bundle)),
              "the deadline has not come, and it takes nothing from the caller");
    ASSERT_EQ(first.call(alice, encode_cancel(bundle)), "");
    EXPECT_EQ(first.balance(account_address(alice)), before);
    ASSERT_EQ(first.call(relayer, encode_vote(second.id, bundle, second.proof(name))), "");
    EXPECT_EQ(first.status(name), BundleStatus::aborted) << "the first decision stays";
    ASSERT_EQ(second.call(relayer, encode_finish(bundle, first.proof(name))), "");
    EXPECT_EQ(second.status(name), BundleStatus::aborted);
    EXPECT_EQ(second.call_view(encode_supply_of(first.id)), U256{});
}

TEST_F(LinksTest, WhatWasDoneIsDoneOnce) {
    const Bundle bundle = payment(ether);
    ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
    const chain::StorageProof preparing = first.proof(bundle.name());
    relay_bundle(bundle);
    relay_bundle(bundle);
    ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
    ASSERT_EQ(second.call(relayer, encode_prepare(bundle, preparing)), "");
    EXPECT_EQ(of_bob(), ether);
}

TEST_F(LinksTest, NothingIsTakenFromWhoDoesNotAgree) {
    Bundle trade = payment(ether);
    trade.moves.push_back(from_bob(second, alice, ether * U256(2)));
    const Hash32 name = trade.name();
    EXPECT_EQ(first.call(relayer, encode_begin(trade)), "somebody does not agree");
    ASSERT_EQ(first.call(alice, encode_begin(trade)), "");
    const auto prepare = [&](uint64_t by) {
        return second.call(by, encode_prepare(trade, first.proof(name)));
    };
    EXPECT_EQ(prepare(relayer), "somebody does not agree");
    EXPECT_EQ(second.status(name), BundleStatus::unknown) << "he may agree later";
    ASSERT_EQ(second.call(bob, encode_agree(name)), "");
    ASSERT_EQ(prepare(relayer), "");
    relay_bundle(trade);
    EXPECT_EQ(of_bob(), ether);
    EXPECT_EQ(second.balance(account_address(alice)), ether * U256(1002));
}

TEST_F(LinksTest, ARefusalEndsItAtOnce) {
    Bundle trade = payment(ether);
    trade.moves.push_back(from_bob(first, alice, {}));
    const Hash32 name = trade.name();
    ASSERT_EQ(first.call(alice, encode_begin(trade)), "");
    EXPECT_EQ(second.call(relayer, encode_refuse(trade)), "it takes nothing from the caller");
    ASSERT_EQ(second.call(bob, encode_refuse(trade)), "");
    ASSERT_EQ(second.call(bob, encode_prepare(trade, first.proof(name))), "");
    EXPECT_EQ(second.status(name), BundleStatus::refused);
    ASSERT_EQ(first.call(relayer, encode_vote(second.id, trade, second.proof(name))), "");
    EXPECT_EQ(first.status(name), BundleStatus::aborted);
    EXPECT_EQ(first.balance(account_address(alice)), ether * U256(1000));
}

// As an escrow needs it: it keeps something for one of two accounts, and the ledgers decide which.
TEST_F(LinksTest, AnOperatorThatGivesOnlyItsConsentLearnsWhatBecameOfIt) {
    const auto with_consent = [&] {
        Bundle bundle = payment(ether);
        bundle.moves.push_back(from_bob(second, bob, {}));
        bundle.moves.push_back(bundle.moves.back());  // twice has the same effect as once
        return bundle;
    };
    const auto claim = [&](const Bundle& bundle) {
        const auto response =
            simulate(second.chain.reader(), second.chain.genesis(), second.chain.ledger().head(),
                     {.from = account_address(bob),
                      .to = links_address(),
                      .data = encode_claim(bundle.name())});
        EXPECT_EQ(second.call(bob, encode_claim(bundle.name())), "");
        return static_cast<BundleStatus>(response->output.back());
    };
    const Bundle paid = with_consent();
    ASSERT_EQ(second.call(bob, encode_agree(paid.name())), "");
    ASSERT_EQ(first.call(alice, encode_begin(paid)), "");
    EXPECT_EQ(claim(paid), BundleStatus::unknown);
    relay_bundle(paid);
    EXPECT_EQ(second.call(bob, encode_agree(paid.name())), "too late");
    const Bundle never_begun = with_consent(), refused = with_consent();
    ASSERT_EQ(second.call(bob, encode_agree(never_begun.name())), "");
    ASSERT_EQ(second.call(bob, encode_agree(refused.name())), "");
    ASSERT_EQ(second.call(bob, encode_refuse(refused)), "");
    EXPECT_EQ(claim(refused), BundleStatus::refused);
    second.pass(soon);
    ASSERT_EQ(second.call(relayer, encode_forget(paid)), "");
    ASSERT_EQ(second.call(bob, encode_refuse(paid)), "") << "and changes nothing";
    EXPECT_EQ(claim(paid), BundleStatus::committed) << "though the ledger has forgotten it";
    EXPECT_EQ(claim(paid), BundleStatus::unknown) << "once";
    ASSERT_EQ(second.call(bob, encode_refuse(never_begun)), "");
    EXPECT_EQ(claim(never_begun), BundleStatus::refused);
}

// Dishonest members can prove anything: here, a genesis in which Bob has our money.
TEST_F(LinksTest, NoMoreComesBackThanWentThere) {
    LinkedLedger dishonest_ledger =
        make_dishonest_ledger(token_slot(first.id, account_address(bob)), ether * U256(100));
    Bundle back = payment(ether);
    back.moves[0] = {.from_ledger = dishonest_ledger.id,
                     .from = account_address(bob),
                     .to_ledger = first.id,
                     .to = account_address(bob),
                     .asset = first.id,
                     .amount = ether};
    ASSERT_EQ(dishonest_ledger.call(bob, encode_begin(back)), "");
    EXPECT_EQ(first.call(bob, encode_prepare(back, dishonest_ledger.proof(back.name()))),
              "more than went there");
}

// If accounts are not spread, none belongs to a ledger with the name zero.
TEST_F(LinksTest, AStrangersLedgerTakesNothing) {
    const Hash32 knows_no_ledger = slot_key(2, 0, 0);
    LinkedLedger dishonest_ledger = make_dishonest_ledger(knows_no_ledger, U256(0, 0, 1, 0));
    Bundle bundle = payment(ether);
    bundle.moves[0].to_ledger = {};
    bundle.moves[0].to = account_address(alice);
    bundle.moves.insert(bundle.moves.begin(),
                        code_query(dishonest_ledger.id, account_address(relayer)));
    EXPECT_EQ(dishonest_ledger.call(relayer, encode_begin(bundle)), "somebody does not agree")
        << "no code";
    bundle.moves[0].asset = dishonest_ledger.id;
    ASSERT_EQ(dishonest_ledger.call(relayer, encode_begin(bundle)), "");
    EXPECT_EQ(first.call(relayer, encode_prepare(bundle, dishonest_ledger.proof(bundle.name()))),
              "somebody does not agree");
}

// An announcement costs nothing, so no money is reserved for it.
TEST_F(LinksTest, WhatNoAccountPaysBlocksNoOther) {
    const U256 all = (U256(1) << 255) - 1;
    Bundle announced{.deadline = deadline() + 100 * soon,
                     .salt = 7,
                     .moves = {from_bob(second, bob, {}), payment(all).moves[0]}};
    announced.moves[1].from = account_address(99);
    ASSERT_EQ(second.call(bob, encode_begin(announced)), "");
    const Bundle bundle = payment(ether);
    ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
    relay_bundle(bundle);
    EXPECT_EQ(of_bob(), ether);
    second.pass(200 * soon);
    ASSERT_EQ(second.call(relayer, encode_cancel(announced)), "");
    EXPECT_EQ(second.call_view(encode_supply_of(first.id)), ether);
}

// Members of the lying ledger claim to have taken money that never went there.
TEST_F(LinksTest, WhatCannotBePaidOutIsUndone) {
    const Bundle there = payment(ether);
    ASSERT_EQ(first.call(alice, encode_begin(there)), "");
    relay_bundle(there);
    const U256 before = first.balance(account_address(alice));
    LinkedLedger dishonest_ledger =
        make_dishonest_ledger(token_slot(first.id, account_address(bob)), ether * U256(100));
    Bundle bundle = payment(ether);
    bundle.moves[0].to_ledger = dishonest_ledger.id;
    bundle.moves.push_back({.from_ledger = dishonest_ledger.id,
                            .from = account_address(bob),
                            .to_ledger = first.id,
                            .to = account_address(bob),
                            .asset = first.id,
                            .amount = ether});
    const Hash32 name = bundle.name();
    ASSERT_EQ(dishonest_ledger.call(bob, encode_agree(name)), "");
    ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
    ASSERT_EQ(dishonest_ledger.call(relayer, encode_prepare(bundle, first.proof(name))), "");
    ASSERT_EQ(
        first.call(relayer, encode_vote(dishonest_ledger.id, bundle, dishonest_ledger.proof(name))),
        "");
    EXPECT_EQ(first.status(name), BundleStatus::aborted);
    EXPECT_EQ(first.balance(account_address(alice)), before);
    EXPECT_EQ(first.call_view(encode_money_with(second.id, first.id)), ether);
}

TEST_F(LinksTest, BothForgetWhatIsOver) {
    const Bundle bundle = payment(ether);
    const Hash32 name = bundle.name();
    ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
    const chain::StorageProof preparing = first.proof(name);
    relay_bundle(bundle);
    EXPECT_EQ(second.call(relayer, encode_forget(bundle)), "the deadline has not come");
    const auto pass = [&] {
        for (LinkedLedger* side : {&first, &second}) side->pass(soon);
    };
    pass();
    EXPECT_EQ(first.call(relayer, encode_forget(bundle)), "others have not finished it");
    ASSERT_EQ(second.call(relayer, encode_forget(bundle)), "");
    ASSERT_EQ(first.call(relayer, encode_acknowledge(second.id, bundle, second.proof(name))), "");
    ASSERT_EQ(first.call(relayer, encode_forget(bundle)), "");
    EXPECT_EQ(first.slot(status_slot(name)), U256{});
    EXPECT_EQ(second.slot(status_slot(name)), U256{});
    EXPECT_EQ(first.call(alice, encode_begin(bundle)), "the deadline has passed");
    EXPECT_EQ(second.call(relayer, encode_prepare(bundle, preparing)), "the deadline has passed");
    EXPECT_EQ(of_bob(), ether);
}

/// All disks of its members are lost, and it restarts from a backup.
TEST_F(LinksTest, WhatItHadHeldAndLostArrivesNevertheless) {
    for (const uint64_t later : {uint64_t{0}, soon, 100 * soon}) {
        SCOPED_TRACE(later);
        const U256 before = of_bob();
        const auto backup = env::copy_of(*second.chain.store);
        const Bundle bundle = payment(ether);
        const Hash32 name = bundle.name();
        ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
        ASSERT_EQ(second.call(relayer, encode_prepare(bundle, first.proof(name))), "");
        ASSERT_EQ(first.call(relayer, encode_vote(second.id, bundle, second.proof(name))), "");
        second.chain.restart_from_copy(backup);
        second.pass(later);
        const chain::StorageProof decided = first.proof(name);
        for (int times = 0; times < 2; ++times) {
            ASSERT_EQ(second.call(relayer, encode_finish(bundle, decided)), "");
            EXPECT_EQ(of_bob(), before + ether);
        }
        // It arrives only once, even after the bundle is forgotten.
        second.pass(soon);
        ASSERT_EQ(second.call(relayer, encode_forget(bundle)), "");
        ASSERT_EQ(second.call(relayer, encode_finish(bundle, decided)), "");
        EXPECT_EQ(of_bob(), before + ether);
        first.pass(later + soon);
    }
}

TEST_F(LinksTest, WhatWasLostTakesNothingAfterItsDeadline) {
    const auto backup = env::copy_of(*second.chain.store);
    Bundle bundle = payment(ether);
    bundle.moves.push_back(from_bob(first, alice, ether));
    const Hash32 name = bundle.name();
    ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
    ASSERT_EQ(second.call(bob, encode_agree(name)), "");
    ASSERT_EQ(second.call(bob, encode_prepare(bundle, first.proof(name))), "");
    ASSERT_EQ(first.call(relayer, encode_vote(second.id, bundle, second.proof(name))), "");
    second.chain.restart_from_copy(backup);
    const U256 before = second.balance(account_address(bob));
    const chain::StorageProof decided = first.proof(name);
    EXPECT_EQ(second.call(relayer, encode_finish(bundle, decided)), "somebody does not agree");
    ASSERT_EQ(second.call(bob, encode_agree(name)), "");
    second.pass(soon);
    EXPECT_EQ(second.call(relayer, encode_finish(bundle, decided)), "the deadline has passed");
    EXPECT_EQ(second.balance(account_address(bob)), before);
}

TEST_F(LinksTest, AHoldEndsThoughWhoDecidesHasLostIt) {
    const auto backup = env::copy_of(*first.chain.store);
    const U256 before = first.balance(account_address(alice));
    const Bundle bundle = payment(ether);
    const Hash32 name = bundle.name();
    ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
    ASSERT_EQ(second.call(relayer, encode_prepare(bundle, first.proof(name))), "");
    first.chain.restart_from_copy(backup);
    EXPECT_EQ(first.balance(account_address(alice)), before);
    first.pass(soon);
    EXPECT_EQ(second.call(relayer, encode_finish(bundle, first.proof(name))), "it is not decided");
    first.pass(loss_is_certain_after);
    ASSERT_EQ(second.call(relayer, encode_finish(bundle, first.proof(name))), "");
    EXPECT_EQ(second.status(name), BundleStatus::aborted);
    EXPECT_EQ(of_bob(), U256{});
}

TEST_F(LinksTest, MembersAreFollowed) {
    const Bundle bundle = payment(ether);
    ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
    const chain::MemberSet before = first.chain.ledger().members();
    for (uint64_t by = 1; by <= 2; ++by) first.validators(by, encode_remove_member(NodeId(3)));
    ASSERT_EQ(first.chain.ledger().members().members.size(), 2U);
    first.chain.certify_all();
    const LedgerView reader = first.chain.reader();
    const auto changes = member_changes_after(reader, Height{}, reader.head()).value();
    ASSERT_EQ(changes.size(), 1U);
    first.chain.execute({});
    const chain::StorageProof proof = first.proof(bundle.name());
    EXPECT_EQ(second.call(relayer, encode_prepare(bundle, proof)),
              "other members than those that are known");
    chain::MemberChange forged = changes.front();
    forged.block.signatures.resize(1);
    EXPECT_EQ(second.call(relayer, encode_follow(first.id, {.members = before, .next = forged})),
              "not certified");
    ASSERT_EQ(second.call(relayer, encode_follow(first.id, {before, changes.front()})), "");
    EXPECT_EQ(second.call(relayer, encode_prepare(bundle, proof)), "");
}

// After a restart from a backup, only signatures of the new instance can move money.
TEST_F(LinksTest, ARestartIsFollowedFromRulesSixOn) {
    const auto backup = env::copy_of(*first.chain.store);
    const Bundle discarded = payment(ether);
    ASSERT_EQ(first.call(alice, encode_begin(discarded)), "");
    chain::StorageProof old_arrival = first.proof(discarded.name());
    first.chain.restart_from_copy(backup);
    first.chain.certify_all();
    const LedgerView before = first.chain.reader();
    const chain::MemberSet members = first.chain.ledger().members();
    chain::Recovery restart{.instance = first.id,
                            .certified = before.head(),
                            .height = before.head(),
                            .block = before.block_hash(before.head()).value(),
                            .between = {Hash32{{1}}},
                            .members = {.epoch = 1, .members = members.members},
                            .lost = {},
                            .approvals = {}};
    for (const uint64_t id : {1U, 2U})
        restart.approvals.push_back(
            crypto::sign(chain::digest_of_text(restart.text()), secret_key(id)).value());
    ASSERT_TRUE(first.chain.ledger().adopt({restart}));
    const Bundle bundle = payment(ether);
    ASSERT_EQ(first.call(alice, encode_begin(bundle)), "");
    const chain::StorageProof proof = first.proof(bundle.name());

    for (const uint64_t rules : {5U, 6U}) {
        chain::Genesis genesis = make_side(1005, chain::EngineKind::raft);
        genesis.rules = {rules};
        LinkedLedger other(genesis);
        ASSERT_EQ(other.admit(first), "");
        const auto steps = member_steps_from(steps_in(first.chain.reader()), Height{},
                                             first.chain.genesis().members.hash());
        ASSERT_TRUE(steps && steps->size() == 1);
        EXPECT_EQ(other.call(relayer, encode_follow(first.id, steps->front().step)),
                  rules == 5 ? "not approved" : "");
    }
    EXPECT_EQ(second.call(relayer, encode_prepare(bundle, proof)),
              "other members than those that are known");
    ASSERT_EQ(second.call(relayer, encode_follow(first.id, {members, restart})), "");
    EXPECT_EQ(second.call(relayer, encode_prepare(bundle, proof)), "");
    old_arrival.members = restart.members;
    EXPECT_EQ(second.call(relayer, encode_prepare(discarded, old_arrival)), "not certified");
}

// A later ledger of a family starts with its share of the money in the reserve.
TEST_F(LinksTest, AFamilySharesItsMoney) {
    chain::Genesis genesis = make_side(1004, chain::EngineKind::paxos);
    genesis.alloc.clear();
    genesis.alloc[links_address()] = {.balance = ether * U256(8000),
                                      .nonce = 0,
                                      .code = {},
                                      .storage = {{family_slot(), first.id}}};
    LinkedLedger later(genesis);
    ASSERT_EQ(later.admit(first), "");
    ASSERT_EQ(first.admit(later), "");
    Bundle there = payment(ether);
    there.moves[0].to_ledger = later.id;
    const Hash32 name = there.name();
    ASSERT_EQ(first.call(alice, encode_begin(there)), "");
    ASSERT_EQ(later.call(relayer, encode_prepare(there, first.proof(name))), "");
    ASSERT_EQ(first.call(relayer, encode_vote(later.id, there, later.proof(name))), "");
    ASSERT_EQ(later.call(relayer, encode_finish(there, first.proof(name))), "");
    EXPECT_EQ(later.balance(account_address(bob)), ether) << "money, and no token";
    EXPECT_EQ(later.balance(links_address()), ether * U256(7999));
}

// After the gas runs out, all reads return zero, also what the reserve already owes. Paying out
// money that does not exist would stop every node.
TEST_F(LinksTest, AReservePromisesNothingWithoutGas) {
    chain::Genesis genesis = make_side(1004, chain::EngineKind::paxos);
    genesis.alloc[links_address()] = {
        .balance = ether * U256(3), .nonce = 0, .code = {}, .storage = {{family_slot(), first.id}}};
    LinkedLedger later(genesis);
    ASSERT_EQ(later.admit(first), "");
    ASSERT_EQ(first.admit(later), "");
    Bundle bundle = payment(ether * U256(2));
    bundle.moves[0].to_ledger = later.id;
    bundle.moves.push_back(bundle.moves[0]);
    bundle.moves.insert(bundle.moves.begin(), bundle.moves[0]);
    bundle.moves[0].from_ledger = later.id;  // and thereby is the coordinator
    bundle.moves[0].amount = {};
    ASSERT_EQ(later.call(alice, encode_begin(bundle)), "");
    ASSERT_EQ(first.call(alice, encode_agree(bundle.name())), "");
    ASSERT_EQ(first.call(alice, encode_prepare(bundle, later.proof(bundle.name()))), "");

    // Another contract forwards the call, with any amount of gas.
    const Bytes vote = encode_vote(first.id, bundle, first.proof(bundle.name()));
    const Address other = plain_address(1);
    for (uint64_t gas = 0; gas < 50'000; gas += contract_gas::slot_read) {
        const Bytes code =
            assemble({Opcode::calldatasize, 0, 0, Opcode::calldatacopy, 0, 0, Opcode::calldatasize,
                      0, 0, links_address(), U256(gas), Opcode::call});
        const auto response =
            simulate(later.chain.reader(), genesis, later.chain.ledger().head(),
                     {.to = other, .data = vote, .overrides = {{.address = other, .code = code}}});
        ASSERT_TRUE(response && response->success);
    }
    EXPECT_EQ(later.call(relayer, vote), "");
    EXPECT_EQ(later.status(bundle.name()), BundleStatus::aborted) << "there is less than both take";
}

}  // namespace
}  // namespace holdfast::ledger
