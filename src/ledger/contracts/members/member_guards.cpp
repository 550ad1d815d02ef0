// Earlier sets of a private ledger follow from the present one and its recent changes.
#include "ledger/contracts/members/member_guards.h"

#include <algorithm>
#include <ranges>
#include <vector>

#include "chain/members/certificate.h"
#include "ledger/contracts/members/member_changer.h"

namespace holdfast::ledger {
namespace {

constexpr uint8_t recent_change_area = 17;

struct RecentChange {
    Action action = Action::add;
    uint64_t time_s = 0;
    NodeId id;
    uint64_t weight = 0;
};

Hash32 recent_change_slot(uint64_t index) {
    return slot_key(recent_change_area, index, 0);
}

/// An auditor signs nothing that counts.
bool is_guarded_change(const Rules& rules, const chain::Member& member) {
    return rules.traits().is_private && rules.set.guards_private_members() && member.weight != 0;
}

/// Those of the last `signing_time_s`, the oldest first.
std::vector<RecentChange> recent_changes(Storage& storage) {
    std::vector<RecentChange> changes;
    const uint64_t count = storage.read(recent_change_slot(0)).low64();
    for (uint64_t index = 1; index <= count && !storage.out_of_gas(); ++index) {
        const auto [weight, id, time_s, action] = storage.read(recent_change_slot(index)).limbs;
        if (storage.host().block().timestamp - time_s < signing_time_s)
            changes.push_back({static_cast<Action>(action), time_s, NodeId(id), weight});
    }
    return changes;
}

}  // namespace

Reason refuse_to_add(const chain::MemberSet& all, const chain::MemberSet& next,
                     const chain::Member& member, bool id_was_used, const Rules& rules) {
    if (member.id.value == 0) return "id is zero";
    if (id_was_used) return id_used_before;
    if (const Reason invalid = refuse_member(member, rules)) return invalid;
    if (next.members.size() >= chain::members_max) return "too many members";
    Reason why;
    for (const chain::Member& other : all.members) {
        for (const auto& key : {member.voting_key, member.transport_key}) {
            if (key == other.voting_key || key == other.transport_key) return "key already in use";
        }
        if (member.endpoint == other.endpoint) why = endpoint_in_use;
        if (why && !rules.set.has_proposals()) break;
    }
    return why;
}

Reason refuse_private_removal(Storage& storage, const Rules& rules, const chain::MemberSet& set,
                              const chain::Member& leaving) {
    if (!is_guarded_change(rules, leaving)) return std::nullopt;
    uint64_t total = set.total_weight(), staying = total - leaving.weight;
    if (!chain::is_quorum(staying, total, chain::QuorumRule::majority))
        return "the members that stay could not sign the removal";
    const std::vector<RecentChange> changes = recent_changes(storage);
    for (const RecentChange& change : changes | std::views::reverse) {
        // Now the weights are those of the set before this change.
        const bool was_added = change.action == Action::add;
        total = was_added ? total - change.weight : total + change.weight;
        if (was_added && change.id != leaving.id && set.find(change.id) != nullptr)
            staying -= change.weight;
        if (!chain::is_quorum(staying, total, chain::QuorumRule::majority)) return still_signing;
    }
    return std::nullopt;
}

void note_private_change(Storage& storage, const Rules& rules, Action action,
                         const chain::Member& member) {
    if (!is_guarded_change(rules, member)) return;
    std::vector<RecentChange> changes = recent_changes(storage);
    changes.push_back({action, storage.host().block().timestamp, member.id, member.weight});
    const uint64_t before = storage.read(recent_change_slot(0)).low64();
    storage.write(recent_change_slot(0), changes.size());
    uint64_t index = 0;
    for (const RecentChange& one : changes)
        storage.write(recent_change_slot(++index), U256(static_cast<uint64_t>(one.action),
                                                        one.time_s, one.id.value, one.weight));
    while (index < before && !storage.out_of_gas()) storage.write(recent_change_slot(++index), {});
}

Reason count_private_key_change(Storage& storage, const Rules& rules, NodeId id) {
    constexpr uint64_t changes_max = 5, seconds_each = 600;
    if (!rules.traits().is_private || !rules.set.limits_key_changes()) return std::nullopt;
    const Hash32 slot = slot_key(recent_change_area, id.value, 1);
    const uint64_t now = storage.host().block().timestamp;
    const uint64_t used_until = std::max(storage.read(slot).low64(), now) + seconds_each;
    if (used_until > now + changes_max * seconds_each) return keys_changed_too_often;
    storage.write(slot, used_until);
    return std::nullopt;
}

}  // namespace holdfast::ledger
