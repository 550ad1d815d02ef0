// The records of the native contracts, without calls: what they keep, what they leave behind, and
// both sides of their limits.
#include "ledger/contracts/faults/duty.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/members/arrivals.h"
#include "ledger/contracts/members/member_guards.h"
#include "ledger/contracts/members/member_notes.h"
#include "ledger/contracts/members/member_slots.h"
#include "ledger/contracts/members/observers.h"
#include "ledger/contracts/members/retired_keys.h"
#include "ledger/contracts/members/seat_recovered_members.h"
#include "ledger/contracts/staking/staking_store.h"
#include "ledger/contracts/stamp.h"
#include "ledger/contracts/view_results.h"
#include "ledger/testing/traced_calls.h"

namespace holdfast::ledger::contract_records_test {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace)

struct ContractRecords : ::testing::Test {
    using Slots = std::map<std::pair<Address, Hash32>, U256>;
    /// Those that are not zero.
    [[nodiscard]] Slots slots() const {
        Slots all;
        for (const auto& [address, of_one] : state->slots())
            for (const auto& [key, slot] : of_one)
                if (!slot.now.is_zero()) all[{address, key}] = slot.now;
        return all;
    }
    void move_to(uint64_t block, uint64_t time_s) {
        const Slots kept = slots();
        state.emplace(source, BlockContext{.number = Height(block), .timestamp = time_s});
        for (const auto& [place, value] : kept)
            state->set_storage(place.first, place.second, value);
    }
    ValidatorsStore validators() { return {*state, meter}; }
    StakingStore staking() { return {*state, meter}; }
    Storage storage() { return {*state, meter, validators_address()}; }

    env::MemoryStore store;
    PastState source{store};
    std::optional<JournaledState> state{std::in_place, source,
                                        BlockContext{.number = Height(1), .timestamp = 1000}};
    Meter meter{unlimited_gas};
    Rules rules = rules_of(under_rules(8, epoch_genesis(chain::Policy::pos)), {});
    const NodeId one{1}, two{2}, three{3};
};

TEST_F(ContractRecords, ShorterListsLeaveNoSlotsBehind) {
    const Approval approval{account_address(1), Height(7)};
    const MemberVote vote{topic_of(1), Action::remove, make_member(1), {approval}};
    const MemberVote longer{topic_of(2), Action::add, make_member(2), {approval, approval}};
    const PendingChange change{Action::move, make_member(1)};
    const Withdrawal withdrawal{3, U256(9)};
    const auto put = [&](size_t count) {
        Storage own = storage();
        set_expected_members(own, std::vector(count, make_member(5)));
        validators().set_proposals(std::vector(count, count > 1 ? longer : vote));
        validators().set_pending(std::vector(count, change));
        staking().set_withdrawals(one, {}, std::vector(count, withdrawal));
        return slots();
    };
    const Slots single = put(1);
    put(3);
    EXPECT_EQ(validators().proposals(), std::vector(3, longer));
    EXPECT_EQ(put(1), single);
    EXPECT_EQ(validators().proposals(), std::vector{vote});
    EXPECT_EQ(validators().pending(), std::vector{change});
    EXPECT_EQ(staking().withdrawals(one, {}), std::vector{withdrawal});
    EXPECT_EQ(put(0), Slots{});
}

TEST_F(ContractRecords, ARemovedNodeLeavesOnlyItsUsedId) {
    for (const uint64_t id : {1U, 2U, 3U}) validators().add_member(make_member(id));
    for (const NodeId id : {one, three, two}) validators().remove_member(id);
    EXPECT_EQ(slots().size(), 3U);
    ObserverList observers(*state, meter, rules.set);
    for (const uint64_t id : {5U, 6U, 7U}) observers.add(make_observer(id));
    observers.promote(make_observer(5));
    EXPECT_EQ(observers.all(), (std::vector{make_observer(6), make_observer(7)}));
    observers.promote(make_observer(6));
    observers.remove(make_observer(7));
    EXPECT_EQ(slots().size(), 7U);
    EXPECT_TRUE(validators().was_used(NodeId(7)));
    EXPECT_FALSE(validators().was_used(NodeId(6)));
}

TEST_F(ContractRecords, TheLastCandidateTakesAFreePlace) {
    for (const NodeId id : {one, two, three}) staking().put_on_list(id);
    for (int i = 0; i < 2; ++i) staking().take_off_list(one);
    EXPECT_EQ(staking().listed(), (std::vector{three, two}));
    EXPECT_EQ(staking().standing(three).place, 1U);
    staking().take_off_list(two);
    staking().take_off_list(three);
    EXPECT_EQ(slots(), Slots{});
}

TEST_F(ContractRecords, EachAccessHasItsPriceAndNoneHappensWithoutGas) {
    using namespace contract_gas;  // NOLINT(google-build-using-namespace)
    meter = Meter(2 * slot_read + slot_write + log_base + 2 * log_byte);
    for (int i = 0; i < 2; ++i) storage().write({}, 7);
    storage().emit("E()", {}, {}, {1, 2});
    EXPECT_EQ(meter.gas_left(), 0U);
    EXPECT_FALSE(meter.out_of_gas());
    EXPECT_EQ(storage().read({}), U256{});
    storage().write({}, 8);
    storage().emit("E()", {}, {}, {});
    EXPECT_EQ(state->storage(validators_address(), {}), U256(7));
    EXPECT_EQ(state->end_transaction().size(), 1U);
}

TEST_F(ContractRecords, ARetiredKeyCountsUpToTheEpochInWhichItEnded) {
    for (const uint64_t number : {1U, 2U}) {
        move_to(number * 2 * epoch_blocks, 1000);  // the last blocks of epochs 1 and 3
        Storage own = storage();
        retire_key(own, one, member_key(number).public_key());
    }
    Storage own = storage();
    EXPECT_EQ(retired_key(own, rules, one, 1), member_key(1).public_key());
    EXPECT_EQ(retired_key(own, rules, one, 2), member_key(2).public_key());
    EXPECT_EQ(retired_key(own, rules, one, 3), member_key(2).public_key());
    EXPECT_FALSE(retired_key(own, rules, one, 4));
}

TEST_F(ContractRecords, AMemberIsAbsentAboveItsShareOfMissedTurnsAfterTwoMinutes) {
    rules.bft.missed_per_mille = 500;
    EXPECT_FALSE(is_absent({.proposed = 2, .missed = 2, .silent_s = 120}, rules));
    EXPECT_FALSE(is_absent({.proposed = 2, .missed = 3, .silent_s = 119}, rules));
    EXPECT_TRUE(is_absent({.proposed = 2, .missed = 3, .silent_s = 120}, rules));
    rules.set = {5};
    EXPECT_TRUE(is_absent({.proposed = 2, .missed = 3}, rules));
}

TEST_F(ContractRecords, SilenceEndsWithAGoodEpochOrWithTheSeat) {
    const auto silence_after = [&](uint64_t proposed, uint64_t missed, bool is_leaving) {
        StakingStore own = staking();
        own.set_duty(one, {0, proposed, missed, 900, 70'000});
        end_epoch_of_duty(own, rules, one, 0, is_leaving);
        return own.duty(one, 1).silent_s;
    };
    EXPECT_EQ(silence_after(1, 0, false), 0U);
    EXPECT_EQ(silence_after(0, 1, true), 0U);
    EXPECT_EQ(silence_after(0, 0, false), 65'535U);
    EXPECT_EQ(silence_after(0, 1, false), 65'535U);
    EXPECT_EQ(staking().duty(one, 1), (ProposerStats{1, 0, 0, 900, 65'535}));
}

TEST_F(ContractRecords, AMissedTurnCountsForTheTimeSinceTheLastButAtMostTwentySeconds) {
    const chain::MemberSet members{0, {make_member(1)}};
    const auto skip_a_view = [&](uint64_t block, uint64_t time_s) {
        move_to(block, time_s);
        StakingStore own = staking();
        count_turns(own, rules, Height(block), members, {one, 0, 2 * block},
                    {one, 0, 2 * block - 2});
        return own.duty(one, 0);
    };
    EXPECT_EQ(skip_a_view(1, 1000), (ProposerStats{0, 1, 1, 1000, 20}));
    EXPECT_EQ(skip_a_view(2, 1007), (ProposerStats{0, 2, 2, 1007, 27}));
}

TEST_F(ContractRecords, AnAbsenceCanEndEarlyAndIsFollowedByAsLongAPresence) {
    const auto away = [&](uint64_t now_s, uint64_t until) {
        move_to(1, now_s);
        Storage own = storage();
        return take_absence(own, {}, one, until).value_or("");
    };
    EXPECT_EQ(away(1000, 2000), "");
    EXPECT_EQ(away(1100, 1100), "");
    EXPECT_EQ(away(1150, 1150), "");
    EXPECT_EQ(away(1199, 1300), "it was away not long ago");
    EXPECT_EQ(away(1200, 1300), "");
    Storage own = storage();
    EXPECT_EQ(note_of(own, one), (MemberNote{one, "", 1200, 1300}));
}

TEST_F(ContractRecords, AChangeOfPrivateMembersHoldsUpARemovalForAMinute) {
    rules.engine = chain::EngineKind::hosted;
    const chain::MemberSet set{1, {make_member(1), make_member(2), make_member(3)}};
    const auto note = [&](Action action, uint64_t id) {
        Storage own = storage();
        note_private_change(own, rules, action, make_member(id));
    };
    const auto removal = [&](uint64_t time_s, uint64_t id) {
        move_to(1, time_s);
        Storage own = storage();
        return refuse_private_removal(own, rules, set, make_member(id)).value_or("");
    };
    note(Action::add, 3);
    EXPECT_EQ(removal(1059, 1), still_signing);
    EXPECT_EQ(removal(1059, 3), "");
    note(Action::add, 9);
    EXPECT_EQ(removal(1119, 1), "");
    note(Action::remove, 4);
    EXPECT_EQ(slots().size(), 2U) << "older changes are dropped";
    EXPECT_EQ(removal(1178, 1), still_signing);
    EXPECT_EQ(removal(1179, 1), "");
}

TEST_F(ContractRecords, APrivateMemberHasFiveChangesOfKeysAndOneMoreEveryTenMinutes) {
    rules.engine = chain::EngineKind::hosted;
    const auto may_change = [&](uint64_t time_s) {
        move_to(1, time_s);
        Storage own = storage();
        return !count_private_key_change(own, rules, one);
    };
    for (int i = 0; i < 5; ++i) EXPECT_TRUE(may_change(1000));
    EXPECT_FALSE(may_change(1599));
    EXPECT_TRUE(may_change(1600));
    EXPECT_FALSE(may_change(1600));
}

TEST_F(ContractRecords, TheNumberOfMembersHasALimit) {
    chain::MemberSet next{0, std::vector(chain::members_max - 1, make_member(1))};
    EXPECT_FALSE(refuse_to_add({}, next, make_member(2), false, rules));
    next.members.push_back(make_member(1));
    EXPECT_EQ(refuse_to_add({}, next, make_member(2), false, rules), "too many members");
}

TEST_F(ContractRecords, ARecoveryEndsOpenChangesJailsTheLostAndExpectsStandbys) {
    for (const uint64_t id : {1U, 2U, 3U}) {
        if (id < 3) validators().add_member(make_member(id));
        staking().put_candidate(make_member(id));
        staking().put_on_list(NodeId(id));
    }
    staking().set_duty(two, {.silent_s = 50});
    validators().set_pending({{Action::move, make_member(1)}});
    validators().set_proposals({{topic_of(1), Action::add, make_member(7), {}}});
    const chain::Recovery recovery{.height = Height(9),
                                   .members = {1, {make_member(1)}},
                                   .lost = {make_member(2), make_member(8)}};
    seat_recovered_members(*state, rules, recovery);
    EXPECT_EQ(validators().members(), recovery.members);
    EXPECT_TRUE(validators().pending().empty());
    EXPECT_TRUE(validators().proposals().empty());
    EXPECT_EQ(storage().read(recovery_slot(Height(9))), abi::number_of(recovery.name()));
    EXPECT_EQ(staking().standing(one), CandidateState{.place = 1});
    EXPECT_EQ(staking().standing(two),
              (CandidateState{.place = 2, .jailed = true, .jailed_until = 2}));
    EXPECT_TRUE(staking().standing(three).expected);
    EXPECT_EQ(staking().standing(NodeId(8)), CandidateState{});
    EXPECT_EQ(staking().duty(two, 0).silent_s, 0U);
}

TEST_F(ContractRecords, WithoutAQuotaNoGasIsCounted) {
    use_quota(*state, account_address(1), 500);
    EXPECT_EQ(slots(), Slots{});
    EXPECT_EQ(AccountRights{}.gas_left({.gas = 5, .period_s = 0}, 1), UINT64_MAX);
}

TEST(StampSearch, ContinuesAfterTheSaltsThatItTried) {
    U256 salt(5);
    EXPECT_FALSE(find_salt({}, UINT64_MAX, UINT64_MAX, 128, salt));
    EXPECT_EQ(salt, U256(133));
    chain::RecoveredTransaction sent = *make_transaction({.to = plain_address(1), .gas_limit = 1});
    sent.transaction.access_list = {{plain_address(1), {Hash32{}}}};
    EXPECT_FALSE(has_stamp(sent, 1));
    sent.transaction.access_list.push_back({rights_address(), {}});
    EXPECT_FALSE(has_stamp(sent, 1));
    sent.transaction.access_list.back().storage_keys.emplace_back();
    EXPECT_TRUE(has_stamp(sent, 1));
}

TEST(BrokenViewResults, WithAMissingByteOrAnUnknownActionAreRefused) {
    const auto pending = [](uint64_t action) {
        const Bytes tuple =
            abi::Encoder().word(action).word(64).raw(member_tuple(make_member(1))).take();
        return abi::Encoder().word(8).word(64).array({tuple}).take();
    };
    for (uint64_t action = 0; action <= 5; ++action)
        EXPECT_EQ(read_pending(pending(action)).has_value(), action >= 1 && action <= 4);
    const Bytes whole = pending(1);
    for (const size_t size : {size_t{95}, size_t{127}, whole.size() - 1}) {
        const ByteView cut = ByteView(whole).first(size);
        EXPECT_FALSE(read_pending(cut) || read_members(cut) || read_candidates(cut) ||
                     read_holding(cut) || read_withdrawals(cut));
    }
    abi::Encoder full;
    full.word(32).word(withdrawals_max).raw(Bytes(3 * withdrawals_max * abi::word_bytes));
    EXPECT_EQ(read_withdrawals(full.take()).value().size(), withdrawals_max);
}

}  // namespace
}  // namespace holdfast::ledger::contract_records_test
