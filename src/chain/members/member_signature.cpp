// Checks whether a quorum signed, the cheap conditions first.
#include "chain/members/member_signature.h"

namespace holdfast::chain {

Bytes encode_member_signatures(std::span<const MemberSignature> signatures) {
    ByteWriter out(signatures.size() * member_signature_bytes);
    for (const MemberSignature& member_signature : signatures) out(member_signature);
    return out.take();
}

std::vector<MemberSignature> decode_member_signatures(ByteView bytes) {
    std::vector<MemberSignature> signatures;
    ByteReader in(bytes);
    while (in.left() >= member_signature_bytes) in(signatures.emplace_back());
    return signatures;
}

bool verify(ByteView message, const MemberSignature& member_signature, const MemberSet& members) {
    const Member* member = members.find(member_signature.signer);
    return member != nullptr &&
           crypto::verify(member->voting_key, message, member_signature.signature);
}

Status check_member_signatures(ByteView message, std::span<const MemberSignature> signatures,
                               const MemberSet& members, QuorumRule rule, NodeId but) {
    uint64_t weight = 0;
    NodeId previous;
    for (const MemberSignature& member_signature : signatures) {
        const Member* member = members.find(member_signature.signer);
        if (member == nullptr || member_signature.signer <= previous ||
            member_signature.signer == but)
            return fail(errc::no_quorum, "the signatures are not of distinct members");
        previous = member_signature.signer;
        weight += member->weight;
    }
    if (!is_quorum(weight, members.total_weight(), rule))
        return fail(errc::no_quorum, "too few say so");
    for (const MemberSignature& member_signature : signatures)
        if (!verify(message, member_signature, members))
            return fail(errc::no_quorum, "a signature is not that of its member");
    return {};
}

}  // namespace holdfast::chain
