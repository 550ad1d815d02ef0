// Creates, checks and encodes attestations and certificates.
#include "chain/members/certificate.h"

#include "base/wide.h"

namespace holdfast::chain {

std::string_view to_string(QuorumRule rule) {
    return rule == QuorumRule::majority ? "majority" : "twoThirds";
}

bool is_quorum(uint64_t weight, uint64_t total, QuorumRule rule) {
    switch (rule) {
        case QuorumRule::majority:
            return Wide{weight} * 2 > total;
        case QuorumRule::two_thirds:
            return Wide{weight} * 3 > Wide{total} * 2;
    }
    return false;
}

Bytes attestation_bytes(const Hash32& genesis, uint64_t epoch, Height height, const Hash32& block) {
    ByteWriter body(sizeof(uint64_t) + Hash32::size_bytes);
    body.ordinal(height);
    body.fixed(block);
    return crypto::signing_bytes("attestation", genesis, epoch, body.take());
}

Attestation attest(const crypto::NodeKey& key, NodeId signer, const Hash32& genesis, uint64_t epoch,
                   Height height, const Hash32& block) {
    return {.height = height,
            .block_hash = block,
            .signer = signer,
            .signature = key.sign(attestation_bytes(genesis, epoch, height, block))};
}

std::shared_ptr<const crypto::KnownKeys> voting_keys_of(const MemberSet& set,
                                                        const crypto::KnownKeys& before) {
    std::vector<crypto::NodePublicKey> keys;
    keys.reserve(set.members.size());
    for (const Member& member : set.members) keys.push_back(member.voting_key);
    return std::make_shared<const crypto::KnownKeys>(keys, before);
}

bool verify_attestation(const Attestation& attestation, const MemberSet& members,
                        const Hash32& genesis, const crypto::KnownKeys& keys) {
    const Member* member = members.find(attestation.signer);
    if (member == nullptr) return false;
    const Bytes message =
        attestation_bytes(genesis, members.epoch, attestation.height, attestation.block_hash);
    return keys.verify(member->voting_key, message, attestation.signature);
}

Status verify_certificate(const Certificate& certificate, const MemberSet& members,
                          const Hash32& genesis, QuorumRule rule, const crypto::KnownKeys& keys) {
    // Signers and weight first: this costs nothing compared with the signatures.
    uint64_t weight = 0;
    const NodeId* previous = nullptr;
    for (const auto& [signer, signature] : certificate.signatures) {
        if (previous != nullptr && !(*previous < signer))
            return fail(errc::certificate_malformed, "signers are not in ascending order");
        previous = &signer;
        const Member* member = members.find(signer);
        if (member == nullptr)
            return fail(errc::certificate_unknown_signer, fmt::format("member {}", signer));
        weight += member->weight;
    }
    const uint64_t total = members.total_weight();
    if (!is_quorum(weight, total, rule))
        return fail(errc::certificate_no_quorum, fmt::format("weight {} of {}", weight, total));

    const Bytes message =
        attestation_bytes(genesis, members.epoch, certificate.height, certificate.block_hash);
    for (const auto& [signer, signature] : certificate.signatures) {
        if (!keys.verify(members.find(signer)->voting_key, message, signature))
            return fail(errc::certificate_bad_signature, fmt::format("member {}", signer));
    }
    return {};
}

}  // namespace holdfast::chain
