// Approvals of members outside of the engine's agreement: each signs the same bytes, and they count
// once a quorum has signed.
#pragma once

#include <span>

#include "chain/certificate.h"

namespace holdfast::chain {

namespace errc {
inline constexpr Errc no_quorum{"voices.no_quorum"};  ///< not signed by a quorum
}  // namespace errc

/// The signature of one member.
struct Voice {
    NodeId signer;
    crypto::NodeSignature signature;
    bool operator==(const Voice&) const = default;
};
inline constexpr size_t voice_bytes = 8 + 64;
void fields(auto& codec, Like<Voice> auto& it) {
    codec(it.signer, it.signature);
}

/// One after the other, without a count, as a contract expects them.
Bytes encode_voices(std::span<const Voice> voices);
/// Reads the complete ones and ignores the rest.
std::vector<Voice> decode_voices(ByteView bytes);

bool verify(ByteView message, const Voice& voice, const MemberSet& members);
/// Checks for distinct members by ascending id, without `but`, valid signatures and enough weight.
/// Errors: errc::no_quorum.
Status check_voices(ByteView message, std::span<const Voice> voices, const MemberSet& members,
                    QuorumRule rule, NodeId but = {});

}  // namespace holdfast::chain
