// The post that replaces the group key. It has a box with the new key for each receiver, and
// inside, sealed by the new key, the former one: so the newest key opens all posts since the first.
#pragma once

#include "base/result.h"
#include "chain/genesis/genesis.h"
#include "private/sealing/errors.h"
#include "private/sealing/group.h"

namespace holdfast::sealing {

/// A member that makes a new key.
struct KeyMaker {
    NodeId signer;
    SealingKey sealing_key;
    Hash32 random;  ///< see GroupKey::create
};

/// A key post that lacks its signature. A device may have the voting key: sign on a thread that may
/// wait.
struct UnsignedKeyPost {
    Bytes post;     ///< without the signature
    Bytes message;  ///< to sign with the voting key of this private ledger
};
/// `readers`: all auditors from now on, in any order. Errors: errc::too_large.
Result<UnsignedKeyPost> draft_key_post(const KeyInForce& now, const Group& group,
                                       std::vector<ReceiverKey> readers, const KeyMaker& maker);
/// Creates a private ledger: the post contains the genesis, whose members receive the key. Errors:
/// errc::too_large, with both sizes.
Result<UnsignedKeyPost> draft_first_key_post(const chain::Genesis& genesis, const KeyMaker& maker);
Bytes finish_key_post(UnsignedKeyPost draft, const crypto::NodeSignature& signature);

}  // namespace holdfast::sealing
