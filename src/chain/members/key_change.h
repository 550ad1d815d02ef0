// A member changes its keys. Both new keys sign the change: a key that the node does not have would
// cost the ledger a vote.
#pragma once

#include "base/number.h"
#include "crypto/voting_key.h"

namespace holdfast::chain {

struct KeyChange {
    NodeId id;
    crypto::NodePublicKey voting_key, transport_key;
    bool operator==(const KeyChange&) const = default;
};

/// The signature of the voting key, then that of the transport key.
using KeyProof = FixedBytes<2 * crypto::NodeSignature::size_bytes, struct KeyProofTag>;

KeyProof prove_keys(NodeId id, const crypto::NodeKey& voting, const crypto::NodeKey& transport);
/// A device may have the voting key. Errors: those of the device.
Result<KeyProof> prove_keys(NodeId id, const crypto::VotingKey& voting,
                            const crypto::NodeKey& transport);
bool verify(const KeyChange& change, const KeyProof& proof);

}  // namespace holdfast::chain
