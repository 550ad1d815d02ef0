// Encoding of the protocol's values.
#include "consensus/bft/values.h"

#include "crypto/hash.h"

namespace holdfast::bft {

Hash32 Proposal::digest() const {
    ByteWriter out(fixed_bytes_max);
    out.text("holdfast/proposal/v1");
    out(*this);
    return crypto::sha256(out.take());
}

Hash32 root_digest(const Hash32& genesis, uint64_t epoch) {
    ByteWriter out;
    out.text("holdfast/parent-of-epoch/v1");
    out.fixed(genesis);
    out.u64(epoch);
    return crypto::sha256(out.take());
}

size_t size_of(const Candidate& candidate) {
    return candidate.payload->size() + fixed_bytes_max;
}

size_t size_of(const Certificate& certificate) {
    constexpr size_t signer_bytes = sizeof(NodeId) + crypto::NodeSignature::size_bytes;
    return certificate.signatures.size() * signer_bytes + fixed_bytes_max;
}

void fields(ByteWriter& out, const Candidate& candidate) {
    out(candidate.proposal, candidate.signature);
    out.bytes(*candidate.payload);
}

void fields(ByteReader& in, Candidate& candidate) {
    in(candidate.proposal, candidate.signature);
    in.bytes(candidate.payload, payload_bytes_max);
    candidate.digest = candidate.proposal.digest();
    in.expect([&] {
        return candidate.proposal.is_filler()
                   ? candidate.payload->empty()
                   : candidate.proposal.payload_hash == crypto::sha256(*candidate.payload);
    });
}

}  // namespace holdfast::bft
