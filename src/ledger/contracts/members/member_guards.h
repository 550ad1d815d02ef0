// Changes of members that the validators contract refuses.
//
// Slots by area 17: index 0: the number of recent changes of a private ledger's voters; from 1 on:
// {action, time in seconds, id, weight}, the oldest first. Field 1, by id: the time until which
// that member has used up its changes of keys.
#pragma once

#include "ledger/contracts/members/validators_store.h"

namespace holdfast::ledger {

/// Null if the member may join; otherwise the reason. `all`: the members in force, and those that
/// are decided. `next`: the result of both.
Reason refuse_to_add(const chain::MemberSet& all, const chain::MemberSet& next,
                     const chain::Member& member, bool id_was_used, const Rules& rules);

inline constexpr std::string_view id_used_before = "id was used before";
inline constexpr std::string_view too_many_pending = "too many pending changes";

/// Running members of a private ledger post their signatures of a block within this time.
inline constexpr uint64_t signing_time_s = 60;
/// The reason of a refusal that ends after that time.
inline constexpr std::string_view still_signing =
    "the last change of members may still need this member's signature";

/// A change needs a certificate of the members before it, or no later block can be proven. A member
/// that has left a private ledger cannot post its signature. So those that stay must be a majority
/// of the present members, and of each set that may still be signing. The contract cannot see
/// whether their nodes run. Null if `leaving` may leave `set`, and on other ledgers.
Reason refuse_private_removal(Storage& storage, const Rules& rules, const chain::MemberSet& set,
                              const chain::Member& leaving);
/// Call it for each member that was added or removed.
void note_private_change(Storage& storage, const Rules& rules, Action action,
                         const chain::Member& member);

inline constexpr std::string_view keys_changed_too_often =
    "this member has changed its keys too often";
/// Each change of keys voids the other members' posts in flight, also votes to remove this one. So
/// a member of a private ledger has five changes, and gets one back every ten minutes.
Reason count_private_key_change(Storage& storage, const Rules& rules, NodeId id);

}  // namespace holdfast::ledger
