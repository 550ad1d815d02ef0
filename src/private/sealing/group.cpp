// The members of a private ledger, from its member list.
#include "private/sealing/group.h"

#include <algorithm>

namespace holdfast::sealing {

std::vector<GroupMember> group_members(const chain::MemberSet& members) {
    std::vector<GroupMember> result;
    for (const chain::Member& one : members.members)
        result.push_back({.id = one.id,
                          .voting_key = one.voting_key,
                          .sealing_key = one.transport_key,
                          .has_vote = one.weight > 0});
    return result;
}

const GroupMember* find_member(std::span<const GroupMember> members, NodeId id) {
    const auto found = std::ranges::find(members, id, &GroupMember::id);
    return found == members.end() ? nullptr : &*found;
}

}  // namespace holdfast::sealing
