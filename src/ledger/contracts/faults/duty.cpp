// Counts turns.
#include "ledger/contracts/faults/duty.h"

#include <algorithm>
#include <map>

#include "ledger/contracts/members/member_notes.h"

namespace holdfast::ledger {
namespace {

/// Whether its operator has announced this absence.
bool is_excused(StakingStore& store, const Rules& rules, NodeId id) {
    if (!rules.set.accepts_member_reports()) return false;
    Host& host = store.storage().host();
    Storage validators(host, store.storage().meter(), validators_address());
    return note_of(validators, id).is_away(host.block().timestamp);
}

}  // namespace

// Counts of one epoch, of at most 10^9 blocks with 1024 views each: far from 2^64 / 1000.
bool missed_too_many(const ProposerStats& duty, const Rules& rules) {
    return duty.missed * 1000 > rules.bft.missed_per_mille * (duty.proposed + duty.missed);
}

void count_turns(StakingStore& store, const Rules& rules, Height height,
                 const chain::MemberSet& members, const chain::Origin& origin,
                 const chain::Origin& parent) {
    const uint64_t epoch = rules.epoch_of(height), now_s = store.storage().host().block().timestamp;
    std::map<NodeId, ProposerStats> counted;
    const auto count = [&](NodeId id, bool is_missed) {
        const auto [place, fresh] = counted.try_emplace(id);
        ProposerStats& duty = place->second;
        if (fresh) duty = store.duty(id, epoch);
        ++(is_missed ? duty.missed : duty.proposed);
        if (!rules.set.absence_takes_time()) return;
        if (is_missed) duty.silent_s += std::min(now_s - duty.last_turn_s, silent_turn_s_max);
        duty.last_turn_s = now_s;
    };

    // The parent of an epoch's first block is in another epoch, so its views do not count.
    const bool same_epoch = parent.epoch == origin.epoch && height.value > 1;
    const uint64_t first = same_epoch ? parent.view + 1 : chain::first_view;
    const auto turns = chain::turns_of(members);
    std::map<NodeId, bool> excused;
    for (uint64_t i = 0; i < skipped_views_max && first + i < origin.view; ++i) {
        const NodeId id = chain::leader_of(turns, origin.epoch, first + i);
        const auto [place, fresh] = excused.try_emplace(id);
        if (fresh) place->second = is_excused(store, rules, id);
        if (!place->second) count(id, true);
    }
    if (members.find(origin.proposer) != nullptr) count(origin.proposer, false);
    for (const auto& [id, duty] : counted) store.set_duty(id, duty);
}

bool is_absent(const ProposerStats& duty, const Rules& rules) {
    return missed_too_many(duty, rules) &&
           (!rules.set.absence_takes_time() || duty.silent_s >= absence_s_min);
}

void end_epoch_of_duty(StakingStore& store, const Rules& rules, NodeId id, uint64_t epoch,
                       bool is_leaving) {
    if (!rules.set.absence_takes_time()) return;
    ProposerStats duty = store.duty(id, epoch);
    const bool had_turns = duty.proposed + duty.missed > 0;
    const bool was_there = had_turns && !missed_too_many(duty, rules);
    if (duty.silent_s == 0 || !(was_there || is_leaving)) return;
    duty.silent_s = 0;
    store.set_duty(id, duty);
}

}  // namespace holdfast::ledger
