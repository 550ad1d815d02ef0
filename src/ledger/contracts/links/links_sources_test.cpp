// Payments between two ledgers with a third one as the coordinator. It may lie, or lose its
// decision, but only money that was taken is paid out.
#include <gtest/gtest.h>

#include "ledger/queries/next_steps.h"
#include "ledger/testing/linked_ledgers.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Bundle;
using chain::BundleStatus;

constexpr uint64_t ann = 1, ben = 2, courier = 3;
constexpr uint64_t time_to_agree = 600;

chain::Genesis make_linked(uint64_t chain_id, chain::RuleSet rules) {
    chain::Genesis genesis = make_genesis();
    genesis.chain_id = chain_id;
    genesis.rules = rules;
    genesis.fees.base_fee_initial = genesis.fees.base_fee_min = {};
    return genesis;
}

constexpr uint64_t bank_chain = 3001, shop_chain = 3002, judge_chain = 3003;

/// The bank pays the shop, and the judge is the coordinator.
struct Three {
    Three()
        : Three(make_linked(bank_chain, chain::newest_rules),
                make_linked(shop_chain, chain::newest_rules)) {}
    Three(const chain::Genesis& of_bank, const chain::Genesis& of_shop)
        : bank(of_bank), shop(of_shop) {
        for (LinkedLedger* one : all())
            for (LinkedLedger* other : all())
                EXPECT_EQ(one->admit(*other), one == other ? "that is this ledger" : "");
    }
    std::array<LinkedLedger*, 3> all() { return {&bank, &shop, &judge}; }
    static chain::Move move(const LinkedLedger& from, uint64_t by, const LinkedLedger& to,
                            uint64_t whom, const Hash32& asset, const U256& amount) {
        return {.from_ledger = from.id,
                .from = account_address(by),
                .to_ledger = to.id,
                .to = account_address(whom),
                .asset = asset,
                .amount = amount};
    }
    /// Ann's consent at the judge is the first move, so the judge is the coordinator.
    Bundle begin(std::vector<chain::Move> moves) {
        moves.insert(moves.begin(), move(judge, ann, judge, ben, judge.id, {}));
        const Bundle bundle{
            .deadline = judge.chain.ledger().head_block().header.timestamp + time_to_agree,
            .salt = ++salt,
            .moves = std::move(moves)};
        for (LinkedLedger* one : {&bank, &shop})
            for (const uint64_t by : {ann, ben}) one->call(by, encode_agree(bundle.name()));
        EXPECT_EQ(judge.call(ann, encode_begin(bundle)), "");
        return bundle;
    }
    Bundle begin_payment(const U256& amount = ether) {
        return begin({move(bank, ann, shop, ben, bank.id, amount)});
    }
    void hold(const Bundle& bundle) {
        const Hash32 name = bundle.name();
        for (LinkedLedger* one : {&bank, &shop})
            EXPECT_EQ(one->call(courier, encode_prepare(bundle, judge.proof(name))), "");
    }
    void vote(const Bundle& bundle) {
        for (LinkedLedger* one : {&bank, &shop})
            EXPECT_EQ(judge.call(courier, encode_vote(one->id, bundle, one->proof(bundle.name()))),
                      "");
    }
    std::string finish(LinkedLedger& at, const Bundle& bundle, LinkedLedger& decides) {
        return at.call(courier, encode_finish(bundle, decides.proof(bundle.name())));
    }
    std::string relay_from(LinkedLedger& at, LinkedLedger& source, const Bundle& bundle) {
        return at.call(courier, encode_acknowledge(source.id, bundle, source.proof(bundle.name())));
    }
    /// Takes all remaining steps, like a relayer.
    void relay_bundle(const Bundle& bundle) {
        for (size_t steps = 1; steps != 0;) {
            std::map<Hash32, BundlePart> parts;
            for (LinkedLedger* one : all())
                parts[one->id] = {.record = decode_status(one->slot(status_slot(bundle.name()))),
                                  .time = one->chain.ledger().head_block().header.timestamp};
            const auto due = next_steps(bundle, parts);
            for (const LinkStep& step : due) {
                const auto named = [&](const Hash32& id) {
                    return id == bank.id ? &bank : id == shop.id ? &shop : &judge;
                };
                const chain::StorageProof proof =
                    step.proof_from.is_zero() ? chain::StorageProof{}
                                              : named(step.proof_from)->proof(bundle.name());
                ASSERT_EQ(named(step.at)->call(courier, encode_step(step, bundle, proof)), "")
                    << to_string(step.act);
            }
            steps = due.size();
        }
    }
    void pass(uint64_t seconds) {
        for (LinkedLedger* one : all()) one->pass(seconds);
    }
    U256 at_shop() { return shop.call_view(encode_balance_of(bank.id, account_address(ben))); }
    U256 left_with_shop() { return bank.call_view(encode_money_with(shop.id, bank.id)); }
    void expect_all_backed() {
        EXPECT_EQ(shop.call_view(encode_supply_of(bank.id)), at_shop());
        EXPECT_EQ(left_with_shop(), at_shop());
        EXPECT_EQ(bank.balance(links_address()), at_shop());
    }

    LinkedLedger bank, shop, judge{make_linked(judge_chain, chain::newest_rules)};
    uint64_t salt = 0;
};

TEST(LinkSources, MoneyArrivesWhenItsOwnLedgerHasPaid) {
    Three three;
    const Bundle bundle = three.begin_payment();
    three.hold(bundle);
    three.vote(bundle);
    EXPECT_EQ(three.finish(three.shop, bundle, three.judge), "");
    EXPECT_EQ(three.shop.status(bundle.name()), BundleStatus::committed);
    EXPECT_EQ(three.at_shop(), U256{}) << "the bank has taken nothing yet";
    EXPECT_EQ(three.relay_from(three.shop, three.bank, bundle), "that ledger has not finished it");
    EXPECT_EQ(three.finish(three.bank, bundle, three.judge), "");
    const chain::StorageProof paid = three.bank.proof(bundle.name());
    for (int times = 0; times < 2; ++times) {
        EXPECT_EQ(three.shop.call(courier, encode_acknowledge(three.bank.id, bundle, paid)), "");
        EXPECT_EQ(three.at_shop(), ether);
    }
    three.expect_all_backed();
    three.pass(time_to_agree);
    three.relay_bundle(bundle);
    EXPECT_EQ(three.shop.call(courier, encode_acknowledge(three.bank.id, bundle, paid)),
              "it is not decided");
    for (LinkedLedger* one : three.all()) EXPECT_EQ(one->slot(open_count_slot()), U256{});
    three.expect_all_backed();
}

TEST(LinkSources, BothMayPayEachOther) {
    Three three;
    const U256 before = three.shop.balance(account_address(ben));
    const Bundle bundle = three.begin(
        {Three::move(three.bank, ann, three.shop, ben, three.bank.id, ether),
         Three::move(three.shop, ben, three.bank, ann, three.shop.id, ether * U256(2))});
    three.relay_bundle(bundle);
    three.expect_all_backed();
    EXPECT_EQ(three.at_shop(), ether);
    EXPECT_EQ(three.shop.balance(account_address(ben)), before - ether * U256(2));
    EXPECT_EQ(three.bank.call_view(encode_balance_of(three.shop.id, account_address(ann))),
              ether * U256(2));
}

// The judge loses its disks after the shop has its decision. There the bundle waits again, and Ann
// cancels it.
TEST(LinkSources, ADecisionThatIsLostMakesNoMoney) {
    Three three;
    three.relay_bundle(three.begin_payment());  // Ben's money, which Ann tries to get
    const Bundle bundle = three.begin_payment(ether * U256(3));
    three.hold(bundle);
    const auto backup = env::copy_of(*three.judge.chain.store);
    three.vote(bundle);
    EXPECT_EQ(three.finish(three.shop, bundle, three.judge), "");
    three.judge.chain.restart_from_copy(backup);
    EXPECT_EQ(three.judge.call(ann, encode_cancel(bundle)), "");
    EXPECT_EQ(three.finish(three.bank, bundle, three.judge), "");
    EXPECT_EQ(three.bank.status(bundle.name()), BundleStatus::aborted) << "she has her money back";
    three.relay_bundle(bundle);
    EXPECT_EQ(three.at_shop(), ether);
    three.expect_all_backed();
}

// The shop belongs to the bank's family: it pays out that money from its reserve.
TEST(LinkSources, ALostDecisionTakesNothingFromAReserve) {
    const U256 reserve = ether * U256(8000);
    const chain::Genesis of_bank = make_linked(bank_chain, chain::newest_rules);
    chain::Genesis of_shop = make_linked(shop_chain, chain::newest_rules);
    of_shop.alloc = {{links_address(),
                      {.balance = reserve,
                       .nonce = 0,
                       .code = {},
                       .storage = {{family_slot(), chain::genesis_hash(of_bank)}}}}};
    for (const bool is_lost : {true, false}) {
        SCOPED_TRACE(is_lost);
        Three three(of_bank, of_shop);
        const Bundle bundle = three.begin_payment();
        three.hold(bundle);
        const auto backup = env::copy_of(*three.judge.chain.store);
        three.vote(bundle);
        EXPECT_EQ(three.finish(three.shop, bundle, three.judge), "");
        EXPECT_EQ(three.shop.balance(account_address(ben)), U256{});
        if (is_lost) {
            three.judge.chain.restart_from_copy(backup);
            EXPECT_EQ(three.judge.call(ann, encode_cancel(bundle)), "");
        }
        three.relay_bundle(bundle);
        const U256 paid = is_lost ? U256{} : ether;
        EXPECT_EQ(three.shop.balance(account_address(ben)), paid);
        EXPECT_EQ(three.shop.balance(links_address()), reserve - paid);
    }
}

// The judge's members sign two histories, one for each of the others.
TEST(LinkSources, AJudgeThatSignsTwoThingsMovesNoMoneyOfOthers) {
    for (const bool bank_pays : {false, true}) {
        SCOPED_TRACE(bank_pays);
        Three three;
        const Bundle bundle = three.begin_payment();
        three.hold(bundle);
        LinkedLedger other_face(three.judge.chain.genesis());
        for (LinkedLedger* one : {&three.bank, &three.shop}) EXPECT_EQ(other_face.admit(*one), "");
        EXPECT_EQ(other_face.call(ann, encode_begin(bundle)), "");
        EXPECT_EQ(other_face.call(ann, encode_cancel(bundle)), "");
        three.vote(bundle);
        EXPECT_EQ(three.finish(three.bank, bundle, bank_pays ? three.judge : other_face), "");
        EXPECT_EQ(three.finish(three.shop, bundle, bank_pays ? other_face : three.judge), "");
        EXPECT_EQ(three.at_shop(), U256{});
        EXPECT_EQ(three.relay_from(three.shop, three.bank, bundle), "");
        EXPECT_EQ(three.at_shop(), bank_pays ? ether : U256{});
        three.expect_all_backed();
    }
}

TEST(LinkSources, TheStatementOfTheSourceStaysUntilItIsNeededNoMore) {
    Three three;
    const Bundle bundle = three.begin_payment();
    three.hold(bundle);
    three.vote(bundle);
    for (LinkedLedger* one : {&three.bank, &three.shop})
        EXPECT_EQ(three.finish(*one, bundle, three.judge), "");
    three.pass(time_to_agree);
    EXPECT_EQ(three.bank.call(ben, encode_forget(bundle)), "") << "in a hurry";
    EXPECT_EQ(three.bank.call(ben, encode_forget(bundle)), "");
    EXPECT_EQ(three.bank.slot(open_count_slot()), U256{});
    EXPECT_EQ(three.shop.call(ben, encode_forget(bundle)),
              "another ledger has not finished what it pays");
    three.relay_bundle(bundle);
    EXPECT_EQ(three.at_shop(), ether);
    EXPECT_EQ(three.shop.slot(status_slot(bundle.name())), U256{});
    three.expect_all_backed();
}

// An escrow at the shop releases a security if the bank has paid, not if only the judge says so.
TEST(LinkSources, AConsentIsForWhatWasReallyPaid) {
    for (const bool is_paid : {false, true}) {
        SCOPED_TRACE(is_paid);
        Three three;
        const Bundle bundle =
            three.begin({Three::move(three.bank, ann, three.bank, ben, three.bank.id, ether),
                         Three::move(three.shop, ben, three.shop, ann, three.shop.id, {}),
                         Three::move(three.shop, ben, three.bank, ann, three.shop.id, 1)});
        const auto status_of = [&] {
            abi::Encoder query;
            query.raw(abi::selector("fateOf(bytes32)"));
            return three.shop.call_view(query.hash(bundle.name()).take());
        };
        const auto claim = [&] {
            const auto response = simulate(three.shop.chain.reader(), three.shop.chain.genesis(),
                                           three.shop.chain.ledger().head(),
                                           {.from = account_address(ben),
                                            .to = links_address(),
                                            .data = encode_claim(bundle.name())});
            return static_cast<BundleStatus>(response->output.back());
        };
        three.hold(bundle);
        const auto backup = env::copy_of(*three.judge.chain.store);
        three.vote(bundle);
        EXPECT_EQ(three.finish(three.shop, bundle, three.judge), "");
        EXPECT_EQ(status_of(), U256(static_cast<uint64_t>(BundleStatus::held)));
        EXPECT_EQ(claim(), BundleStatus::unknown);
        if (!is_paid) {
            three.judge.chain.restart_from_copy(backup);
            EXPECT_EQ(three.judge.call(ann, encode_cancel(bundle)), "");
        }
        EXPECT_EQ(three.finish(three.bank, bundle, three.judge), "");
        EXPECT_EQ(three.relay_from(three.shop, three.bank, bundle), "");
        const BundleStatus end = is_paid ? BundleStatus::committed : BundleStatus::aborted;
        EXPECT_EQ(status_of(), U256(static_cast<uint64_t>(end)));
        EXPECT_EQ(claim(), end);
        three.pass(time_to_agree);
        EXPECT_EQ(three.shop.call(courier, encode_forget(bundle)), "");
        EXPECT_NE(status_of(), U256(static_cast<uint64_t>(is_paid ? BundleStatus::aborted
                                                                  : BundleStatus::committed)));
    }
}

// The bank has money of the judge's ledger, which has never sent any to the shop.
TEST(LinkSources, WhatCanNeverArriveIsNotTaken) {
    Three three;
    const Bundle there{
        .deadline = three.judge.chain.ledger().head_block().header.timestamp + time_to_agree,
        .salt = 99,
        .moves = {Three::move(three.judge, ann, three.bank, ann, three.judge.id, ether)}};
    ASSERT_EQ(three.judge.call(ann, encode_begin(there)), "");
    three.relay_bundle(there);
    const Bundle bundle =
        three.begin({Three::move(three.bank, ann, three.shop, ben, three.judge.id, ether)});
    EXPECT_EQ(three.shop.call(courier, encode_prepare(bundle, three.judge.proof(bundle.name()))),
              "more than went there");
    EXPECT_EQ(three.shop.status(bundle.name()), BundleStatus::unknown);
}

// The escrow is on the coordinator. The bank proves that it holds the money, but never pays.
TEST(LinkSources, AConsentWhereItIsDecidedWaitsForThePayer) {
    for (const bool is_paid : {false, true}) {
        SCOPED_TRACE(is_paid);
        Three three;
        const Bundle bundle = three.begin_payment();
        const auto status_of = [&] {
            abi::Encoder query;
            query.raw(abi::selector("fateOf(bytes32)"));
            return three.judge.call_view(query.hash(bundle.name()).take());
        };
        three.hold(bundle);
        const auto backup = env::copy_of(*three.bank.chain.store);
        three.vote(bundle);
        EXPECT_EQ(three.judge.status(bundle.name()), BundleStatus::committed);
        EXPECT_EQ(status_of(), U256(static_cast<uint64_t>(BundleStatus::held)));
        if (is_paid) {
            three.relay_bundle(bundle);
            EXPECT_EQ(status_of(), U256(static_cast<uint64_t>(BundleStatus::committed)));
            three.expect_all_backed();
        } else {
            LinkedLedger other_face(three.bank.chain.genesis());  // where it was never held
            other_face.pass(2 * time_to_agree);
            EXPECT_EQ(
                three.judge.call(courier, encode_acknowledge(three.bank.id, bundle,
                                                             other_face.proof(bundle.name()))),
                "");
            EXPECT_EQ(status_of(), U256(static_cast<uint64_t>(BundleStatus::aborted)));
        }
        three.pass(time_to_agree);
        three.relay_bundle(bundle);
        EXPECT_EQ(status_of(), U256{}) << "forgotten";
    }
}

// Money that was paid to the judge arrives, whether its backup has the bundle as pending, as
// cancelled, or not at all.
TEST(LinkSources, AJudgeThatHasLostItsDecisionIsPaidAllTheSame) {
    enum class Backup : uint8_t { older, waits, cancelled };
    for (const Backup remembers : {Backup::older, Backup::waits, Backup::cancelled}) {
        SCOPED_TRACE(static_cast<int>(remembers));
        Three three;
        auto backup = env::copy_of(*three.judge.chain.store);
        const Bundle bundle =
            three.begin({Three::move(three.bank, ann, three.judge, ben, three.bank.id, ether),
                         Three::move(three.shop, ben, three.shop, ann, three.shop.id, ether)});
        three.hold(bundle);
        if (remembers != Backup::older) backup = env::copy_of(*three.judge.chain.store);
        three.vote(bundle);
        EXPECT_EQ(three.finish(three.bank, bundle, three.judge), "");
        three.judge.chain.restart_from_copy(backup);
        if (remembers == Backup::cancelled) {
            EXPECT_EQ(three.judge.call(ann, encode_cancel(bundle)), "");
        }
        if (remembers == Backup::older) three.pass(time_to_agree);
        three.relay_bundle(bundle);
        EXPECT_EQ(three.judge.call_view(encode_balance_of(three.bank.id, account_address(ben))),
                  ether);
        EXPECT_EQ(three.bank.call_view(encode_money_with(three.judge.id, three.bank.id)), ether);
        three.pass(time_to_agree + loss_is_certain_after);
        three.relay_bundle(bundle);
        for (LinkedLedger* one : three.all()) EXPECT_EQ(one->slot(open_count_slot()), U256{});
        EXPECT_EQ(three.judge.call_view(encode_balance_of(three.bank.id, account_address(ben))),
                  ether);
    }
}

TEST(LinkSources, LedgersUnderOlderRulesTakePart) {
    for (const auto& [bank, shop] : {std::pair{5U, 6U}, std::pair{6U, 5U}}) {
        SCOPED_TRACE(bank);
        Three three(make_linked(bank_chain, {bank}), make_linked(shop_chain, {shop}));
        const Bundle bundle = three.begin_payment();
        three.relay_bundle(bundle);
        EXPECT_EQ(three.at_shop(), ether);
        three.pass(time_to_agree);
        three.relay_bundle(bundle);
        three.expect_all_backed();
    }
}

TEST(LinkSources, AVoteThatCannotBeProvenEndsWithTheDeadline) {
    const Hash32 decides = status_slot({}), other = open_slot(1);  // any two names
    const Bundle bundle{.deadline = 100,
                        .salt = 0,
                        .moves = {{.from_ledger = decides,
                                   .from = account_address(ann),
                                   .to_ledger = other,
                                   .to = account_address(ben),
                                   .asset = decides,
                                   .amount = 1}}};
    std::map<Hash32, BundlePart> parts{
        {decides, {.record = {.status = BundleStatus::preparing}, .time = 99}},
        {other, {.record = {.status = BundleStatus::held}, .time = 99}}};
    const std::vector<LinkStep> vote{
        {.act = RelayAction::vote, .at = decides, .proof_from = other}};
    EXPECT_EQ(next_steps(bundle, parts), vote);
    parts[decides].time = 100;
    EXPECT_EQ(next_steps(bundle, parts), vote);
    parts[other].is_provable = false;
    const std::vector<LinkStep> cancel{
        {.act = RelayAction::cancel, .at = decides, .proof_from = {}}};
    EXPECT_EQ(next_steps(bundle, parts), cancel);
}

}  // namespace
}  // namespace holdfast::ledger
