// Cards as bytes: u8 version, u8 kind, the card, signature (64).
#include "private/sealing/card.h"

#include "base/codec.h"
#include "private/sealing/post.h"

namespace holdfast::sealing {
namespace {

struct SignedCard {
    Card card;
    crypto::NodeSignature signature;
};

Bytes unsigned_card(const Card& card) {
    ByteWriter out;
    out(post_version, static_cast<uint8_t>(PostKind::card), card);
    return out.take();
}

Result<SignedCard> read_signed_card(ByteView post) {
    if (kind_of(post) != PostKind::card) return fail(errc::malformed, "not a card of version 1");
    ByteReader in(post.subspan(2));
    SignedCard read;
    in(read.card, read.signature);
    if (!in.finish()) return fail(errc::malformed, "the card has a wrong length");
    return read;
}

}  // namespace

Bytes card_message(const Card& card, const Hash32& shared) {
    return crypto::signing_bytes("private card", shared, 0, unsigned_card(card));
}

Bytes card_post(const Card& card, const crypto::NodeSignature& signature) {
    Bytes post = unsigned_card(card);
    append(post, signature.view());
    return post;
}

Status verify_card(ByteView post, const Hash32& shared, const crypto::NodePublicKey& signer) {
    const SignedCard read = TRY(read_signed_card(post));
    if (!crypto::verify(signer, card_message(read.card, shared), read.signature))
        return fail(errc::bad_signature, "the card is not signed by its member");
    return {};
}

Result<Card> read_card(ByteView post) {
    return TRY(read_signed_card(post)).card;
}

const Card* newest_card(std::span<const Card> cards, NodeId member) {
    const Card* newest = nullptr;
    for (const Card& card : cards)
        if (card.member == member && (newest == nullptr || card.number > newest->number))
            newest = &card;
    return newest;
}

bool is_on_card(const chain::Member& entry, const Card& card) {
    return entry.id == card.member && entry.voting_key == card.voting_key &&
           entry.transport_key == card.sealing_key &&
           entry.operator_account == card.operator_account;
}

}  // namespace holdfast::sealing
