// What decides which posts count: the members of a private ledger, and its key in force.
#pragma once

#include <span>
#include <vector>

#include "base/codec.h"
#include "chain/members/member.h"
#include "private/sealing/group_key.h"
#include "private/sealing/post.h"

namespace holdfast::sealing {

/// A member of a private ledger, as far as posts depend on it.
struct GroupMember {
    NodeId id;
    crypto::NodePublicKey voting_key;
    crypto::NodePublicKey sealing_key;  ///< `transport_key` in the member list
    /// False: an auditor. It receives the key, and its posts do not count.
    bool has_vote = true;
    bool operator==(const GroupMember&) const = default;
};
void fields(auto& codec, Like<GroupMember> auto& it) {
    codec(it.id, it.voting_key, it.sealing_key, it.has_vote);
}
std::vector<GroupMember> group_members(const chain::MemberSet& members);
const GroupMember* find_member(std::span<const GroupMember> members, NodeId id);

/// The members of the private ledger, after all payload posts before the post that is judged.
struct Group {
    std::vector<GroupMember> members;  ///< by ascending id
    /// The last block that changed any field of `members`; 0: they are those of genesis. A key post
    /// that names an earlier block was made for other members, and does not count.
    Height changed;
    Height head;  ///< the newest block
};

/// What a node stores about the key in force. The key itself stays in memory.
struct KeyRecord {
    Hash32 genesis;  ///< hash of the private ledger's genesis
    Hash32 post;     ///< id of the key post
    /// The time of the shared block with the key post. The minimum age of the key counts from it,
    /// so that all nodes agree on that age.
    uint64_t shared_time_s = 0;
    Height height;  ///< of the private ledger, as the key post names it
    /// The members that received the key, by ascending id. Their posts count until the key is
    /// replaced, even if the ledger has removed one of them meanwhile.
    std::vector<GroupMember> members;
    std::vector<ReceiverKey> readers;  ///< auditors, by ascending key: they received it too
    /// Readers outside `members` may have this key, so it may be replaced at once, and nothing else
    /// is sealed with it. That happens if a key post for an earlier member list comes late: it does
    /// not count, but contains this key, and a member that has left can open it. The next key
    /// starts with false.
    bool is_shown = false;
    bool operator==(const KeyRecord&) const = default;
};
void fields(auto& codec, Like<KeyRecord> auto& it) {
    codec(it.genesis, it.post, it.shared_time_s, it.height);
    codec.list(it.members, chain::members_max);
    codec.list(it.readers, post_bytes_max / Box::size_bytes);
    codec(it.is_shown);
    codec.expect([&] { return is_ascending(it.members, &GroupMember::id); });
}
struct KeyInForce {
    KeyRecord record;
    GroupKey key;
};

/// A key that this node found in a later key post: see former_keys.h.
struct KnownKey {
    Hash32 previous;  ///< the id of the key post before its own, or the genesis hash
    GroupKey key;
};

}  // namespace holdfast::sealing
