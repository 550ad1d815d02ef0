// A member's card on the shared ledger: the public keys that it uses in private ledgers. Founders
// copy them into a genesis, and each member compares that genesis with the cards before it joins.
#pragma once

#include <span>

#include "base/result.h"
#include "chain/members/member.h"
#include "private/sealing/errors.h"

namespace holdfast::sealing {

struct Card {
    NodeId member;                     ///< its number on the shared ledger
    uint64_t number = 0;               ///< of the card: one more than that of the member's last one
    crypto::NodePublicKey voting_key;  ///< for private ledgers
    crypto::NodePublicKey sealing_key;  ///< for private ledgers
    Address operator_account;           ///< on private ledgers
    bool operator==(const Card&) const = default;
};
void fields(auto& codec, Like<Card> auto& it) {
    codec(it.member, it.number, it.voting_key, it.sealing_key, it.operator_account);
}

inline constexpr size_t card_post_bytes = 166;

/// To sign with the member's voting key on the shared ledger. `shared`: identity of that ledger.
Bytes card_message(const Card& card, const Hash32& shared);
Bytes card_post(const Card& card, const crypto::NodeSignature& signature);
/// `signer`: the voting key of this member in the member list of the shared ledger, never a key
/// from the card. Errors: errc::malformed, errc::bad_signature.
Status verify_card(ByteView post, const Hash32& shared, const crypto::NodePublicKey& signer);
/// Does not verify it. Errors: errc::malformed.
Result<Card> read_card(ByteView post);

/// Chooses among cards that no operator has approved: the one with the highest number, and the
/// first of several with that number. So an old card cannot be brought back by posting it again.
/// `cards` must be verified, and in the order of the shared ledger. Null: the member has none.
const Card* newest_card(std::span<const Card> cards, NodeId member);
/// Whether this entry of a genesis has the keys and the operator account of the card.
bool is_on_card(const chain::Member& entry, const Card& card);

}  // namespace holdfast::sealing
