// What the table of steps cannot show: bundles of three ledgers, steps that meet a state in
// between, and payments that arrive after their correction.
#include <gtest/gtest.h>

#include "ledger/contracts/links/links_corrections.h"
#include "ledger/contracts/links/links_homes.h"
#include "ledger/testing/bare_links.h"

namespace holdfast::ledger {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)
using chain::Bundle;
using chain::BundleStatus;

/// The first ledger coordinates. The parameter is the number of the rules of all three.
class ThreeLedgers : public ::testing::TestWithParam<uint64_t> {
  protected:
    static constexpr uint64_t due = BareLedger::start_time + 600, day = 86'400;
    static inline const Address alice = BareLedger::alice, bob = BareLedger::bob,
                                relayer = BareLedger::relayer;

    ThreeLedgers() {
        for (BareLedger* at : {&first, &second, &third})
            for (const BareLedger* other : {&first, &second, &third})
                EXPECT_EQ(at->admit(*other), at == other ? "that is this ledger" : "");
    }
    Bundle begin(std::vector<chain::Move> moves, uint64_t deadline = due) {
        Bundle bundle{.deadline = deadline, .salt = ++salt, .moves = std::move(moves)};
        EXPECT_EQ(first.call(alice, encode_begin(bundle)), "");
        return bundle;
    }
    void hold(BareLedger& at, const Bundle& bundle) {
        EXPECT_EQ(at.call(alice, encode_agree(bundle.name())), "");
        EXPECT_EQ(at.prepare(bundle, first), "");
    }
    /// Each participant holds the bundle and votes.
    Bundle commit(std::vector<chain::Move> moves, uint64_t deadline = due) {
        Bundle bundle = begin(std::move(moves), deadline);
        for (const Hash32& id : bundle.participants()) {
            BareLedger& at = id == second.id ? second : third;
            hold(at, bundle);
            EXPECT_EQ(first.vote(bundle, at), "");
        }
        EXPECT_EQ(first.record(bundle).status, BundleStatus::committed);
        return bundle;
    }
    /// The second ledger has lost the blocks in which it held this payment.
    Bundle lose_payment(const U256& amount, uint64_t deadline = due) {
        const BareLedger backup = second;
        Bundle bundle = commit({first.pays(second, amount)}, deadline);
        second = backup;
        return bundle;
    }
    static std::string release(BareLedger& at, const BareLedger& source, uint64_t number,
                               const U256& amount) {
        const Correction correction{source.id, source.id, number, amount};
        const auto approvals = BareLedger::approve(release_text(at.id, correction, bob));
        return at.call(relayer, encode_release(correction, bob, approvals));
    }
    static BundleStatus visible(BareLedger& at, const Bundle& bundle) {
        return at.record(bundle).visible_state();
    }

    BareLedger first{0, {GetParam()}}, second{1, {GetParam()}}, third{2, {GetParam()}};
    uint64_t salt = 0;
};
class ThreeLedgersFromRules6 : public ThreeLedgers {};
class ThreeLedgersFromRules8 : public ThreeLedgers {};
constexpr uint64_t after_newest_rules = chain::newest_rules.number + 1;
INSTANTIATE_TEST_SUITE_P(Rules, ThreeLedgers, ::testing::Range<uint64_t>(5, after_newest_rules));
INSTANTIATE_TEST_SUITE_P(Rules, ThreeLedgersFromRules6,
                         ::testing::Range<uint64_t>(6, after_newest_rules));
INSTANTIATE_TEST_SUITE_P(Rules, ThreeLedgersFromRules8,
                         ::testing::Range<uint64_t>(8, after_newest_rules));

TEST_P(ThreeLedgers, ThePaymentsOfTheReadmeHaveItsBalances) {
    // Alice's money, what is owed, what is with the second ledger; its supply, and Bob's tokens.
    using Books = std::vector<U256>;
    const auto books_after = [&](const std::string& reason) {
        EXPECT_EQ(reason, "");
        return Books{first.money(alice), first.slot(owed_slot()),
                     first.slot(remote_balance_slot(second.id, first.id)),
                     second.slot(supply_slot(first.id)), second.tokens(first.id, bob)};
    };
    const Bundle returned = begin({first.pays(second, 10)});
    EXPECT_EQ(books_after(second.prepare(returned, first)), (Books{990, 10, 0, 10, 0}));
    EXPECT_EQ(books_after(first.call(alice, encode_cancel(returned))), (Books{1000, 0, 0, 10, 0}));
    EXPECT_EQ(books_after(first.vote(returned, second)), (Books{1000, 0, 0, 10, 0}));
    EXPECT_EQ(books_after(second.finish(returned, first)), (Books{1000, 0, 0, 0, 0}));

    const Bundle paid = begin({first.pays(second, 10)});
    EXPECT_EQ(books_after(""), (Books{990, 10, 0, 0, 0}));
    EXPECT_EQ(books_after(second.prepare(paid, first)), (Books{990, 10, 0, 10, 0}));
    EXPECT_EQ(books_after(first.vote(paid, second)), (Books{990, 10, 10, 10, 0}));
    EXPECT_EQ(books_after(second.finish(paid, first)), (Books{990, 10, 10, 10, 10}));
    EXPECT_EQ(books_after(first.acknowledge(paid, second)), (Books{990, 10, 10, 10, 10}));
}

TEST_P(ThreeLedgers, ADeadlineIsAtMostThirtyDaysAway) {
    Bundle bundle{.deadline = first.now + 30 * day + 1, .moves = {first.pays(second, 10)}};
    EXPECT_EQ(first.call(alice, encode_begin(bundle)), "the deadline is too far away");
    --bundle.deadline;
    EXPECT_EQ(first.call(alice, encode_begin(bundle)), "");
    EXPECT_EQ(first.money(alice), U256(990));
}

TEST_P(ThreeLedgers, OneVoteOfTwoDecidesNothingHoweverOftenItComes) {
    const Bundle bundle = begin({first.pays(second, 10), first.pays(third, 20)});
    hold(second, bundle);
    hold(third, bundle);
    for (int i = 0; i < 2; ++i) EXPECT_EQ(first.vote(bundle, third), "");
    EXPECT_EQ(first.record(bundle).status, BundleStatus::preparing);
    EXPECT_EQ(first.record(bundle).reporters, 0b10U);
    EXPECT_EQ(third.finish(bundle, first), "it is not decided");
    EXPECT_EQ(first.acknowledge(bundle, third), "it is not decided");
    EXPECT_EQ(first.vote(bundle, first), "that ledger has no part in it");
    EXPECT_EQ(first.vote(bundle, second), "");
    EXPECT_EQ(first.record(bundle).status, BundleStatus::committed);
    EXPECT_EQ(first.record(bundle).reporters, 0U) << "votes are no acknowledgements";
}

TEST_P(ThreeLedgers, ACancelAfterOneVoteLeavesNoTraceOnAnyLedger) {
    const Bundle bundle =
        begin({first.pays(second, 1), first.pays(third, 2), second.pays(first, 4),
               second.pays(third, 8), third.pays(first, 16), third.pays(second, 32)});
    hold(second, bundle);
    hold(third, bundle);
    EXPECT_EQ(second.money(alice), U256(988));
    EXPECT_EQ(second.slot(supply_slot(third.id)), U256(GetParam() == 5 ? 32 : 0));
    EXPECT_EQ(first.vote(bundle, second), "");
    EXPECT_EQ(first.call(alice, encode_cancel(bundle)), "");
    EXPECT_EQ(second.finish(bundle, first), "");
    EXPECT_EQ(third.finish(bundle, first), "");
    for (BareLedger* at : {&first, &second, &third})
        for (BareLedger* other : {&first, &second, &third}) {
            if (other != &first && other != at && (at == &first || GetParam() >= 6)) {
                EXPECT_EQ(at->acknowledge(bundle, *other), "");
            }
            EXPECT_EQ(at->record(bundle).status, BundleStatus::aborted);
            EXPECT_EQ(at->money(alice), U256(1000));
            EXPECT_EQ(at->slot(owed_slot()), U256{});
            EXPECT_EQ(at->tokens(other->id, bob), U256{});
            EXPECT_EQ(at->slot(supply_slot(other->id)), U256{});
            EXPECT_EQ(at->slot(remote_balance_slot(other->id, at->id)), U256{});
        }
}

TEST_P(ThreeLedgersFromRules6, ACommitLooksHeldUntilEachSourceHasPaid) {
    const Bundle bundle = commit({first.pays(second, 10), third.pays(second, 7)});
    EXPECT_EQ(second.finish(bundle, first), "");
    EXPECT_EQ(second.tokens(first.id, bob), U256(10));
    EXPECT_EQ(second.acknowledge(bundle, third), "that ledger has not finished it");
    EXPECT_EQ(second.acknowledge(bundle, first), "that ledger has no part in it");
    EXPECT_EQ(visible(second, bundle), BundleStatus::held);
    EXPECT_EQ(second.tokens(third.id, bob), U256{});
    EXPECT_EQ(third.finish(bundle, first), "");
    EXPECT_EQ(second.acknowledge(bundle, third), "");
    EXPECT_EQ(visible(second, bundle), BundleStatus::committed);
    EXPECT_EQ(second.tokens(third.id, bob), U256(7));
}

TEST_P(ThreeLedgersFromRules6, AStatementCreditsOnlyWhatComesHereAndCanWaitForSpace) {
    const Bundle bundle =
        commit({first.pays(second, 10), third.pays(second, 7), third.pays(first, 2)});
    EXPECT_EQ(second.finish(bundle, first), "");
    EXPECT_EQ(third.finish(bundle, first), "");
    const U256 supply_max = (U256(1) << 255) - 1;
    second.put(supply_slot(third.id), supply_max - 6);
    EXPECT_EQ(second.acknowledge(bundle, third), "more than can be counted");
    second.put(supply_slot(third.id), supply_max - 7);
    EXPECT_EQ(second.acknowledge(bundle, third), "");
    EXPECT_EQ(second.tokens(third.id, bob), U256(7));
}

TEST_P(ThreeLedgers, ASupplyDoesNotOverflow) {
    hold(second, begin({first.pays(second, 1)}));
    const Bundle bundle{.deadline = due, .moves = {first.pays(second, U256{} - 1)}};
    const auto begun = first.statement(bundle, {.status = BundleStatus::preparing}, due);
    EXPECT_EQ(second.call(relayer, encode_prepare(bundle, begun)), "more than can be counted");
    EXPECT_EQ(second.slot(supply_slot(first.id)), U256(1));
}

TEST_P(ThreeLedgers, AnAccountThatOnlyConsentsClaimsTheResultOnce) {
    const Bundle bundle = commit({first.pays(second, 10), second.pays(first, 0)});
    const auto claim = [&] {
        EXPECT_EQ(second.call(alice, encode_claim(bundle.name())), "");
        return static_cast<BundleStatus>(second.result.output.back());
    };
    EXPECT_EQ(claim(), BundleStatus::unknown);
    EXPECT_EQ(second.finish(bundle, first), "");
    EXPECT_EQ(claim(), BundleStatus::committed);
    EXPECT_EQ(claim(), BundleStatus::unknown);
}

TEST_P(ThreeLedgers, AStepWithMalformedArgumentsIsRefused) {
    const Bundle bundle = begin({first.pays(second, 10)});
    Bytes prepare = encode_prepare(bundle, first.proof(bundle));
    prepare[4 + 2 * abi::word_bytes - 1] ^= 32;  // the offset of the proof
    EXPECT_EQ(second.call(relayer, prepare), "malformed arguments");
    EXPECT_EQ(second.call(relayer, encode_refuse({})), "malformed bundle");
    EXPECT_EQ(third.prepare(bundle, first), "this ledger has no part in it");
}

TEST_P(ThreeLedgersFromRules6, AReservationOfRules5IsUsedOrFreedButNotRepeated) {
    for (const BundleStatus end : {BundleStatus::committed, BundleStatus::aborted}) {
        const U256 before = second.tokens(third.id, bob);
        second.rules.set = {5};
        const Bundle bundle =
            commit({first.pays(second, 10), third.pays(second, 7), third.pays(first, 2)});
        second.rules.set = {GetParam()};
        EXPECT_EQ(second.finish(bundle, first), "");
        EXPECT_EQ(second.slot(supply_slot(third.id)), before + 7);
        const auto statement = third.statement(bundle, {.status = end}, due);
        EXPECT_EQ(second.call(relayer, encode_acknowledge(third.id, bundle, statement)), "");
        const U256 after = end == BundleStatus::committed ? before + 7 : before;
        EXPECT_EQ(second.tokens(third.id, bob), after);
        EXPECT_EQ(second.slot(supply_slot(third.id)), after);
        EXPECT_EQ(visible(second, bundle), end);
    }
}

TEST_P(ThreeLedgersFromRules6, AFailedReservationFreesThoseBeforeIt) {
    chain::Move never_sent = third.pays(first, 7);
    never_sent.asset = first.id;
    const Bundle bundle = begin({first.pays(second, 10), second.pays(first, 5), never_sent});
    for (const BareLedger* voter : {&second, &third}) {
        const auto held = voter->statement(bundle, {.status = BundleStatus::held}, due);
        EXPECT_EQ(first.call(relayer, encode_vote(voter->id, bundle, held)), "");
    }
    EXPECT_EQ(first.record(bundle).status, BundleStatus::aborted);
    EXPECT_EQ(first.slot(supply_slot(second.id)), U256{});
    EXPECT_EQ(first.money(alice), U256(1000));
}

TEST_P(ThreeLedgersFromRules8, OnlyTheMoneyForTheLedgerThatFailedIsTakenBack) {
    const Bundle bundle = commit({first.pays(second, 10), first.pays(third, 20),
                                  third.pays(first, 7), second.pays(third, 3)});
    const auto aborted = third.statement(bundle, {.status = BundleStatus::aborted}, due);
    EXPECT_EQ(first.call(relayer, encode_acknowledge(third.id, bundle, aborted)), "");
    EXPECT_EQ(first.money(alice), U256(990));
    EXPECT_EQ(first.slot(supply_slot(third.id)), U256{});
    for (const auto& [id, amount] : {std::pair{second.id, U256(10)}, {third.id, U256{}}}) {
        EXPECT_EQ(first.slot(remote_balance_slot(id, first.id)), amount);
        EXPECT_EQ(first.slot(total_slot(id, first.id, Total::sent)), amount);
    }
    EXPECT_EQ(visible(first, bundle), BundleStatus::aborted);
}

TEST_P(ThreeLedgersFromRules8, MoneyThatHasReturnedIsNotTakenBackAsWell) {
    const Bundle bundle = commit({first.pays(second, 10)});
    const Correction returned{second.id, first.id, 0, 1};
    const auto approvals = BareLedger::approve(release_text(first.id, returned, bob));
    EXPECT_EQ(first.call(relayer, encode_release(returned, bob, approvals)), "");
    const auto aborted = second.statement(bundle, {.status = BundleStatus::aborted}, due);
    EXPECT_EQ(first.call(relayer, encode_acknowledge(second.id, bundle, aborted)),
              "more than went there");
    EXPECT_EQ(first.money(alice), U256(990));
    EXPECT_EQ(first.record(bundle).reporters, 0U);
}

TEST_P(ThreeLedgersFromRules8, AReleaseReplacesThePaymentsWhoseDeadlineHadCome) {
    const Bundle released = lose_payment(10, due), later = lose_payment(20, due + 1);
    second.now = due;
    EXPECT_EQ(release(second, first, 0, 10), "");
    second.now = due + 1;
    EXPECT_EQ(second.finish(released, first), "");
    EXPECT_EQ(second.record(released).status, BundleStatus::unknown);
    EXPECT_EQ(second.tokens(first.id, bob), U256(10));
    EXPECT_EQ(second.finish(later, first), "");
    EXPECT_EQ(second.tokens(first.id, bob), U256(30));
}

TEST_P(ThreeLedgersFromRules8, AReleaseReplacesAPaymentToACoordinatorThatLostIt) {
    const BareLedger backup = first;
    const Bundle bundle = commit({first.pays(second, 0), second.pays(first, 7)});
    EXPECT_EQ(second.finish(bundle, first), "");
    for (const bool is_released_first : {true, false}) {
        first = backup;
        first.now = due;
        if (!is_released_first) {
            EXPECT_EQ(first.acknowledge(bundle, second), "");
        }
        EXPECT_EQ(release(first, second, 0, 7),
                  is_released_first ? "" : "another correction came first");
        EXPECT_EQ(first.acknowledge(bundle, second), "");
        EXPECT_EQ(first.tokens(second.id, bob), U256(7));
    }
}

TEST_P(ThreeLedgersFromRules8, LostPaymentsArriveAndVoidReleasesForThreeDays) {
    const Bundle opens = lose_payment(1), last = lose_payment(2), too_late = lose_payment(4),
                 in_time = lose_payment(8, due + 4 * day);
    const Hash32 releases = total_slot(first.id, first.id, Total::releases);
    second.now = due;
    EXPECT_EQ(second.finish(opens, first), "");
    EXPECT_EQ(release(second, first, 0, 1), "another correction came first");
    second.now = due + 3 * day - 1;
    EXPECT_EQ(second.finish(last, first), "");
    EXPECT_EQ(second.slot(releases), U256(2));
    second.now = due + 3 * day;
    EXPECT_EQ(second.finish(too_late, first), "");
    EXPECT_EQ(second.tokens(first.id, bob), U256(3));
    EXPECT_EQ(second.finish(in_time, first), "");
    EXPECT_EQ(second.tokens(first.id, bob), U256(11));
    EXPECT_EQ(second.slot(releases), U256(2));
    EXPECT_EQ(release(second, first, 2, 4), "");
    EXPECT_EQ(second.tokens(first.id, bob), U256(15));
}

TEST_P(ThreeLedgersFromRules8, APartOfAnApprovalIsMalformed) {
    abi::Encoder call = abi::call_to("release(bytes32,bytes32,uint64,address,uint256,bytes)");
    call.hash(first.id).hash(first.id).word(0).address(bob).word(1).word(6 * abi::word_bytes);
    EXPECT_EQ(second.call(relayer, call.bytes(Bytes(64)).take()), "malformed arguments");
}

TEST_P(ThreeLedgers, AMalformedDecisionAboutPartsIsRefused) {
    const PartitionMap map{.number = 1, .parts = {{first.id, 1}}};
    const auto spread = [&](const Bytes& decision, size_t approval_bytes, uint64_t gap = 0) {
        abi::Encoder call = abi::call_to("spread(bytes,bytes)");
        call.word(64).word(64 + abi::size_of_bytes(decision.size()) + gap);
        return first.call(relayer, call.bytes(decision).bytes(Bytes(approval_bytes)).take());
    };
    EXPECT_EQ(spread(encode(map), 0), "not approved by enough operators");
    EXPECT_EQ(spread(encode(map), 0, 32), "malformed arguments");
    EXPECT_EQ(spread(encode(map), 64), "malformed decision");
    EXPECT_EQ(spread({1}, 0), "malformed decision");
    EXPECT_EQ(spread(encode({.number = 1, .parts = std::vector<Part>(parts_max + 1)}), 0),
              "malformed decision");
}

TEST_P(ThreeLedgersFromRules6, MoneyMovesWithoutConsentOnlyToThePartThatProvesItsCode) {
    const PartitionMap map{.number = 1, .parts = {{first.id, 1}, {second.id, 1}, {third.id, 1}}};
    EXPECT_EQ(second.call(relayer, encode_spread(map, BareLedger::approve(spread_text(map)))), "");
    const auto prepare = [&](const Address& owner, const BareLedger& destination) {
        const Bundle bundle{.deadline = due,
                            .moves = {code_query(first.id, alice),
                                      {second.id, owner, destination.id, owner, second.id, 10}}};
        const auto begun = first.statement(bundle, {.status = BundleStatus::preparing}, due);
        return second.call(relayer, encode_prepare(bundle, begun));
    };
    EXPECT_EQ(prepare(alice, third), "somebody does not agree");
    EXPECT_EQ(prepare(bob, first), "somebody does not agree");
    EXPECT_EQ(prepare(alice, first), "");
    EXPECT_EQ(second.money(alice), U256(990));
}

TEST_P(ThreeLedgers, AnAccountThatHasSentStaysWithoutMoneyFromRules6On) {
    const PartitionMap map{.number = 1, .parts = {{first.id, 0}, {second.id, 1}}};
    EXPECT_EQ(first.call(relayer, encode_spread(map, BareLedger::approve(spread_text(map)))), "");
    const auto home = [&](uint64_t nonce, const U256& balance) {
        const ReadSlot read = [&](const Hash32& key) { return first.slot(key); };
        return home_of(read, first.id, first.rules.set, bob, {nonce, balance}).ledger;
    };
    EXPECT_EQ(home(0, 1), second.id);
    EXPECT_EQ(home(1, 1), first.id);
    EXPECT_EQ(home(1, 0), GetParam() == 5 ? second.id : first.id);
}

TEST(SkippedNonces, EndInTheLastRangeOfThePart) {
    const chain::Parameters parameters;
    const uint64_t last = end_of_nonces(parameters) - skipped_nonces;
    EXPECT_EQ(after_skipping(last - 1, 5, parameters), last);
    EXPECT_EQ(after_skipping(last + 1, 1, parameters), last + 1);
}

}  // namespace
}  // namespace holdfast::ledger
