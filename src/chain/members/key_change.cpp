// What both keys sign. It names no ledger: that a node has both keys is true on each.
#include "chain/members/key_change.h"

#include <algorithm>

#include "base/codec.h"

namespace holdfast::chain {
namespace {

Bytes bytes_to_sign(const KeyChange& change) {
    ByteWriter body;
    body.ordinal(change.id);
    body.fixed(change.voting_key);
    body.fixed(change.transport_key);
    return crypto::signing_bytes("keys", {}, 0, body.take());
}

KeyProof join(const crypto::NodeSignature& voting, const crypto::NodeSignature& transport) {
    KeyProof proof;
    const auto rest = std::ranges::copy(voting.bytes, proof.bytes.begin()).out;
    std::ranges::copy(transport.bytes, rest);
    return proof;
}

}  // namespace

KeyProof prove_keys(NodeId id, const crypto::NodeKey& voting, const crypto::NodeKey& transport) {
    const Bytes signed_bytes = bytes_to_sign({id, voting.public_key(), transport.public_key()});
    return join(voting.sign(signed_bytes), transport.sign(signed_bytes));
}

Result<KeyProof> prove_keys(NodeId id, const crypto::VotingKey& voting,
                            const crypto::NodeKey& transport) {
    const Bytes signed_bytes = bytes_to_sign({id, voting.public_key(), transport.public_key()});
    return join(TRY(voting.sign(signed_bytes)), transport.sign(signed_bytes));
}

bool verify(const KeyChange& change, const KeyProof& proof) {
    const Bytes signed_bytes = bytes_to_sign(change);
    const ByteView both = proof.view();
    constexpr size_t size = crypto::NodeSignature::size_bytes;
    return crypto::verify(change.voting_key, signed_bytes,
                          *crypto::NodeSignature::from(both.first(size))) &&
           crypto::verify(change.transport_key, signed_bytes,
                          *crypto::NodeSignature::from(both.subspan(size)));
}

}  // namespace holdfast::chain
