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

/// The private ledger after all payload posts before the post in question.
struct Group {
    std::vector<GroupMember> members;  ///< by ascending id
    Height changed;  ///< the last block that changed any field of `members`; 0: as in genesis
    Height head;     ///< the newest block
};

/// What a node stores about the key in force. The key itself stays in memory.
struct KeyRecord {
    Hash32 genesis;                    ///< hash of the private ledger's genesis
    Hash32 post;                       ///< id of the key post
    uint64_t shared_time_s = 0;        ///< timestamp of the shared block that has the key post
    Height height;                     ///< of the private ledger, as the key post names it
    std::vector<GroupMember> members;  ///< that received the key, by ascending id: they may post
    std::vector<ReceiverKey> readers;  ///< auditors, by ascending key: they received it too
    /// A key post for other members was late. It contains this key, so one that has left may have
    /// it.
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
    Hash32 previous;  ///< what its own key post names: the id of the one before
    GroupKey key;
};

}  // namespace holdfast::sealing
