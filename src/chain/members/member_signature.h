// Approvals of members outside of the engine's agreement: each signs the same bytes, and they count
// once a quorum has signed.
#pragma once

#include <span>

#include "chain/members/certificate.h"

namespace holdfast::chain {

namespace errc {
inline constexpr Errc no_quorum{"voices.no_quorum"};  ///< not signed by a quorum
}  // namespace errc

/// The signature of one member.
struct MemberSignature {
    NodeId signer;
    crypto::NodeSignature signature;
    bool operator==(const MemberSignature&) const = default;
};
inline constexpr size_t member_signature_bytes = 8 + 64;
void fields(auto& codec, Like<MemberSignature> auto& it) {
    codec(it.signer, it.signature);
}

/// One after the other, without a count, as a contract expects them.
Bytes encode_member_signatures(std::span<const MemberSignature> signatures);
/// Reads the complete ones and ignores the rest.
std::vector<MemberSignature> decode_member_signatures(ByteView bytes);

bool verify(ByteView message, const MemberSignature& member_signature, const MemberSet& members);
/// Checks for distinct members by ascending id, without `but`, valid signatures and enough weight.
/// Errors: errc::no_quorum.
Status check_member_signatures(ByteView message, std::span<const MemberSignature> signatures,
                               const MemberSet& members, QuorumRule rule, NodeId but = {});

}  // namespace holdfast::chain
