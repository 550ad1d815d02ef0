// Decides whether a key post counts. All nodes that received its key decide alike, so they always
// have the same key in force.
#pragma once

#include <optional>
#include <variant>
#include <vector>

#include "base/result.h"
#include "chain/genesis/genesis.h"
#include "private/sealing/errors.h"
#include "private/sealing/group.h"

namespace holdfast::sealing {

/// A key younger than this is replaced only if the members have changed, or if a member that has
/// left may have it. Otherwise a member could replace the key so often that no post of the others
/// ever counts.
inline constexpr uint64_t key_seconds_min = 600;

/// Whether a new key may take the place of this one at that time of the shared ledger.
bool may_replace(const KeyRecord& now, const Group& group, uint64_t shared_time_s);

/// What this node can open group keys with.
struct OwnKeys {
    std::optional<NodeId> member;     ///< null: an auditor
    std::vector<SealingKey> sealing;  ///< the present one, and former ones for old posts
    std::vector<KnownKey> known;      ///< for old posts without a box for these keys
};

/// The post does not count, on any node. Continue with the key in force.
struct Ignored {
    Error why;
    bool shows_key = false;  ///< the post has exposed the key in force: set KeyRecord::is_shown
};
/// The post does not count either, and it proves that its signer is dishonest. Report it:
/// errc::wrong_boxes.
struct WrongBoxes {
    NodeId signer;
    Error why;
};
/// Only the receivers of the key can judge the post, and this node is none: it was no member then,
/// or the signer left out an auditor. Continue with the key in force. But do not serve, post or
/// attest until members with more than half of the weight have attested a later block of the
/// history that this node follows.
struct Undecided {};
/// The member list names a sealing key that this node does not have, so any decision could be
/// wrong. Stop the node: errc::no_key.
struct MustStop {
    Error why;
};

/// The new key in force: the post counts.
using KeyVerdict = std::variant<KeyInForce, Ignored, WrongBoxes, Undecided, MustStop>;
/// `group`: after all payload posts before this post. `shared_time_s`: timestamp of the shared
/// block with this post.
KeyVerdict judge_key_post(ByteView post, uint64_t shared_time_s, const KeyInForce& now,
                          const Group& group, const OwnKeys& own);

struct FirstKey {
    KeyInForce key;
    chain::Genesis genesis;  ///< its hash is that in the post. Compare its members with their cards
};
/// Undecided: the post has no box for this node, so the private ledger is that of others. If this
/// node is a member of that genesis, it lacks its key file: errc::no_key.
using FirstKeyVerdict = std::variant<FirstKey, Ignored, WrongBoxes, Undecided>;
/// Judges the first key post of a private ledger. For each genesis, only the earliest valid one
/// counts, which the caller must ensure.
FirstKeyVerdict judge_first_key_post(ByteView post, uint64_t shared_time_s, const OwnKeys& own);

}  // namespace holdfast::sealing
