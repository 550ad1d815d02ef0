// Approvals outside of the ledger: by the accounts of operators, or by the keys of members.
#pragma once

#include <set>
#include <span>
#include <string_view>
#include <vector>

#include "chain/members/certificate.h"
#include "crypto/secp256k1.h"

namespace holdfast::chain {

// What operators decide outside of the ledger: each signs a text with the account of its member, as
// a wallet signs messages. And how many of them are needed.

/// The accounts of the members that have a vote.
std::set<Address> operators_of(const MemberSet& members);
bool is_operator(const MemberSet& members, const Address& account);

/// What a wallet signs when it shows the text. [EIP-191]
Hash32 digest_of_text(std::string_view text);

inline constexpr size_t approval_bytes = 65;
/// r, s and parity.
Bytes encode_approval(const crypto::RecoverableSignature& approval);
/// Null if the size is wrong.
std::optional<crypto::RecoverableSignature> decode_approval(ByteView bytes);

/// The operators among `members` who signed, by ascending address. Other signatures do not count.
std::vector<Address> approving_operators(const Hash32& digest,
                                         std::span<const crypto::RecoverableSignature> approvals,
                                         const MemberSet& members);
/// More than half of the operators. If members may be dishonest, the operators of more than two
/// thirds of the weight.
bool is_operator_quorum(const std::vector<Address>& operators, const MemberSet& members,
                        QuorumRule rule);

namespace errc {
inline constexpr Errc no_quorum{"voices.no_quorum"};  ///< not signed by a quorum
}  // namespace errc

/// Approvals of members outside of the engine's agreement: each signs the same bytes, and they
/// count once a quorum has signed.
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
