// The public keys of an auditor without a seat, as a file for the operators. No ledger vouches for
// them, so the operators compare a fingerprint.
#pragma once

#include "base/result.h"
#include "chain/members/member.h"

namespace holdfast::auditor {

struct AuditorCard {
    crypto::NodePublicKey voting_key;
    crypto::NodePublicKey sealing_key;
    Address operator_account;  ///< on the private ledger
    Address reader_account;    ///< signs passes for the shared ledger
    bool operator==(const AuditorCard&) const = default;
};
void fields(auto& codec, Like<AuditorCard> auto& it) {
    codec(it.voting_key, it.sealing_key, it.operator_account, it.reader_account);
}

inline constexpr size_t card_file_bytes_max = 4096;

/// Signed with the card's own voting key.
std::string card_file(const AuditorCard& card, const crypto::NodeKey& voting_key);
/// Blanks and line ends do not count. Errors: errc::bad_card.
Result<AuditorCard> parse_card_file(std::string_view file);

/// 128 bits, in groups of four digits.
std::string fingerprint_of(const AuditorCard& card);
/// Errors: errc::other_fingerprint.
Status check_fingerprint(const AuditorCard& card, std::string_view typed);

/// The auditor's entry in the private ledger. Its id follows from the operator account on the card.
/// So all operators propose the same id, the auditor knows it, and new node keys do not change it.
chain::Member member_of(const AuditorCard& card);

}  // namespace holdfast::auditor
