// What operators decide outside of the ledger: each signs a text with the account of its member, as
// a wallet signs messages. And how many of them are needed.
#pragma once

#include <set>
#include <span>
#include <string_view>
#include <vector>

#include "chain/members/certificate.h"
#include "crypto/secp256k1.h"

namespace holdfast::chain {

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

}  // namespace holdfast::chain
