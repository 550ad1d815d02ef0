// A future member reports to the ledger that its node runs, and its newest block. It counts only
// after that: a node that never starts, or has another key, would add weight to every quorum.
#pragma once

#include "chain/members/member.h"
#include "crypto/ed25519.h"

namespace holdfast::chain {

struct Arrival {
    NodeId id;
    Height height;  ///< of the newest block that it has...
    Hash32 block;   ///< ...and its hash
    bool operator==(const Arrival&) const = default;
};

void fields(auto& codec, Like<Arrival> auto& it) {
    codec(it.id, it.height, it.block);
}

/// What a voting key signs. `instance`: the hash of genesis, or the name of the newest recovery.
Bytes bytes_to_sign(const Arrival& arrival, const Hash32& instance);
crypto::NodeSignature sign(const Arrival& arrival, const crypto::NodeKey& key,
                           const Hash32& instance);
bool verify(const Arrival& arrival, const crypto::NodeSignature& signature,
            const crypto::NodePublicKey& key, const Hash32& instance);

}  // namespace holdfast::chain
