// Cards: signed for one ledger, and never replaced by an older one.
#include "private/sealing/card.h"

#include <gtest/gtest.h>

#include "private/sealing/testing/test_group.h"

namespace holdfast::sealing {
namespace {

Card card_of(uint8_t member, uint64_t number) {
    return {.member = NodeId(member),
            .number = number,
            .voting_key = testing::voting_key(member).public_key(),
            .sealing_key = testing::sealing_key(static_cast<uint8_t>(member + number)).listed(),
            .operator_account = testing::filled<Address>(member)};
}

TEST(Card, IsSignedByItsMemberForOneLedger) {
    const Card card = card_of(1, 1);
    const auto shared = testing::filled<Hash32>(1);
    const crypto::NodeKey signer = testing::voting_key(7);  // on the shared ledger
    const Bytes post = card_post(card, signer.sign(card_message(card, shared)));
    EXPECT_EQ(kind_of(post), PostKind::card);
    EXPECT_EQ(read_card(post), card);
    EXPECT_TRUE(verify_card(post, shared, signer.public_key()));
    EXPECT_EQ(verify_card(post, shared, card.voting_key).error().code, errc::bad_signature);
    EXPECT_EQ(verify_card(post, testing::filled<Hash32>(2), signer.public_key()).error().code,
              errc::bad_signature);
    for (size_t at = 0; at < post.size(); ++at) {
        Bytes changed = post;
        changed[at] ^= 1;
        EXPECT_FALSE(verify_card(changed, shared, signer.public_key())) << at;
    }
    Bytes longer = post;
    longer.push_back(0);
    for (const ByteView wrong : {ByteView(longer), ByteView(post).first(post.size() - 1)})
        EXPECT_EQ(read_card(wrong).error().code, errc::malformed);
}

// After a theft, the thief could otherwise post the old card again.
TEST(Card, WithTheHighestNumberCounts) {
    Card repeated = card_of(1, 3);
    repeated.operator_account = {};
    const std::vector<Card> cards{card_of(1, 1), card_of(2, 9), card_of(1, 3),
                                  card_of(1, 2), repeated,      card_of(1, 1)};
    EXPECT_EQ(newest_card(cards, NodeId(1)), &cards[2]);
    EXPECT_EQ(newest_card(cards, NodeId(2)), &cards[1]);
    EXPECT_EQ(newest_card(cards, NodeId(3)), nullptr);
}

TEST(Card, IsComparedWithTheGenesisInAllFields) {
    const Card card = card_of(1, 1);
    const chain::Member entry{.id = card.member,
                              .voting_key = card.voting_key,
                              .transport_key = card.sealing_key,
                              .operator_account = card.operator_account,
                              .endpoint = "any.example:1"};
    EXPECT_TRUE(is_on_card(entry, card));
    chain::Member other = entry;
    other.id = NodeId(2);
    EXPECT_FALSE(is_on_card(other, card));
    other = entry;
    other.voting_key = {};
    EXPECT_FALSE(is_on_card(other, card));
    other = entry;
    other.transport_key = {};
    EXPECT_FALSE(is_on_card(other, card));
    other = entry;
    other.operator_account = {};
    EXPECT_FALSE(is_on_card(other, card));
}

}  // namespace
}  // namespace holdfast::sealing
