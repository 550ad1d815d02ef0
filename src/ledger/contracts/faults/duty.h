// Turns taken and missed. No witness is needed: a quorum has certified that the views between a
// block and its parent were skipped, and all nodes know whose turns they were.
#pragma once

#include "chain/block.h"
#include "ledger/contracts/staking/staking_store.h"

namespace holdfast::ledger {

/// Only the first of the views skipped before a block are counted: after a long standstill of the
/// whole ledger, the others would show nothing new.
inline constexpr uint64_t skipped_views_max = 1024;

/// Counts the turn of the block, and the turns missed since its parent in the same epoch of the
/// engine. Members whose operators have announced an absence (member_notes.h) miss none. `members`
/// are in force for the block.
void count_turns(StakingStore& store, const Rules& rules, Height height,
                 const chain::MemberSet& members, const chain::Origin& origin,
                 const chain::Origin& parent);

/// From rules 6 on, a member is absent only if it was also silent for this long. A missed turn
/// counts for the time since the member's turn before it, but at most `silent_turn_s_max`. So it
/// takes at least six missed turns, and a standstill of the whole ledger hardly counts. A leader's
/// clock can be 15 s ahead, but an absence of less than a minute never counts as this much. The
/// count ends with an epoch in which the member missed no more turns than allowed.
inline constexpr uint64_t absence_s_min = 120;
inline constexpr uint64_t silent_turn_s_max = 20;

/// Whether the member missed more turns than allowed in this epoch.
bool missed_too_many(const ProposerStats& duty, const Rules& rules);
/// The same, and it was silent for long enough.
bool is_absent(const ProposerStats& duty, const Rules& rules);
/// Ends a member's epoch. `is_leaving`: it has no seat in the next one.
void end_epoch_of_duty(StakingStore& store, const Rules& rules, NodeId id, uint64_t epoch,
                       bool is_leaving);

}  // namespace holdfast::ledger
