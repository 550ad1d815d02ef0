// Member sets: look-up, total weight and hash.
#include "chain/members/member.h"

#include <algorithm>

#include "crypto/hash.h"

namespace holdfast::chain {

bool shares_id_or_key(std::span<const Member> peers, const Member& one) {
    return std::ranges::any_of(peers, [&one](const Member& peer) {
        return peer.id == one.id || peer.transport_key == one.transport_key;
    });
}

const Member* MemberSet::find(NodeId id) const {
    const auto at = std::ranges::lower_bound(members, id, {}, &Member::id);
    return at != members.end() && at->id == id ? &*at : nullptr;
}

uint64_t MemberSet::total_weight() const {
    uint64_t total = 0;
    for (const Member& member : members) total += member.weight;
    return total;
}

Hash32 MemberSet::hash() const {
    return crypto::sha256(encoded(*this));
}

}  // namespace holdfast::chain
