// Which cards count, on a shared ledger whose member 2 changes its keys and later leaves.
#include "app/private/cards.h"

#include <gtest/gtest.h>

#include "private/sealing/testing/test_group.h"

namespace holdfast::app {
namespace {

using sealing::testing::filled;

class CardsTest : public ::testing::Test {
  protected:
    static constexpr uint8_t first_key = 1, second_key = 2, the_operator = 7, stranger = 8;
    static constexpr uint64_t rekeyed_in = 50, left_in = 90;
    static constexpr NodeId member{2};

    /// Cards differ in `keys`.
    static sealing::Card card_with(uint8_t keys, uint64_t number) {
        return {.member = member,
                .number = number,
                .voting_key = filled<crypto::NodePublicKey>(keys),
                .sealing_key = filled<crypto::NodePublicKey>(keys),
                .operator_account = filled<Address>(keys)};
    }
    void post(uint64_t block, const sealing::Card& card, uint8_t signer, uint8_t sender) {
        const auto signature =
            sealing::testing::voting_key(signer).sign(sealing::card_message(card, ledger));
        posts.all.push_back({.post = {.block = {.number = block},
                                      .sender = filled<Address>(sender),
                                      .data = sealing::card_post(card, signature)},
                             .to = {}});
    }
    [[nodiscard]] boost::json::value members_after(std::string_view block) const {
        const uint64_t height = block == "latest" ? head : U256::parse(block).value().low64();
        const auto& key =
            sealing::testing::voting_key(height < rekeyed_in ? first_key : second_key);
        boost::json::array members;
        if (height < left_in)
            members.push_back(boost::json::object{
                {"id", member.value},
                {"votingKey", to_hex0x(key.public_key().view())},
                {"transportKey", to_hex0x(key.public_key().view())},
                {"endpoint", "127.0.0.1:1"},
                {"weight", 1},
                {"operatorAccount", to_hex0x(filled<Address>(the_operator).view())}});
        return boost::json::object{
            {"epoch", 0}, {"hash", to_hex0x(Hash32{}.view())}, {"members", members}};
    }
    Cards cards() {
        const auto call_node = [this](std::string_view, const boost::json::array& params) {
            return Result<boost::json::value>(members_after(params.at(0).as_string()));
        };
        return Cards(
            {.call_node = call_node, .ledger = ledger, .posts = posts, .has_old_cards = is_old});
    }
    /// The keys of the card in force; 0: none.
    int keys_now() {
        const auto found = cards().in_force(member).value();
        return found ? found->card.voting_key.bytes[0] : 0;
    }
    Cards::Match founded_with(uint8_t keys, uint64_t block) {
        const sealing::Card card = card_with(keys, 0);
        const chain::Member entry{.id = member,
                                  .voting_key = card.voting_key,
                                  .transport_key = card.sealing_key,
                                  .operator_account = card.operator_account};
        return cards().compare(entry, {.block = block, .index = 0}).value();
    }

    Hash32 ledger = filled<Hash32>(1);
    FoundPosts posts;
    uint64_t head = 40;
    bool is_old = false;
};

TEST_F(CardsTest, VouchForTheKeysInTheirOffers) {
    sealing::Card card = card_with(11, 1);
    card.sealing_key = sealing::testing::sealing_key(2).listed();
    const auto offer = [&](uint8_t number, uint8_t signer) {
        const Bytes data = sealing::offer_post(
            {.member = member, .number = number, .spare = {filled<crypto::NodePublicKey>(number)}},
            ledger, sealing::testing::sealing_key(signer));
        posts.all.push_back({.post = {.data = data}, .to = {}});
        return chain::Member{.id = member,
                             .voting_key = card.voting_key,
                             .transport_key = filled<crypto::NodePublicKey>(number),
                             .operator_account = card.operator_account};
    };
    chain::Member newest = offer(2, 2);
    const chain::Member replayed = offer(1, 2), forged = offer(3, stranger);
    EXPECT_EQ(cards().offers(member, card.sealing_key).back().number, 2U);
    EXPECT_TRUE(cards().fits(newest, card));
    EXPECT_TRUE(cards().fits(replayed, card));
    EXPECT_FALSE(cards().fits(forged, card));
    post(10, card, first_key, the_operator);
    EXPECT_EQ(cards().compare(forged, {.block = 20}).value(), Cards::Match::other_keys);
    posts.from = 5;
    EXPECT_EQ(cards().compare(forged, {.block = 20}).value(), Cards::Match::no_card);
    newest.voting_key = {};
    EXPECT_FALSE(cards().fits(newest, card));
}

TEST_F(CardsTest, OutliveTheKeyThatSignedThemAndTheMember) {
    post(10, card_with(11, 1), first_key, the_operator);
    for (const uint64_t height : {40U, 60U, 100U}) {
        head = height;
        EXPECT_EQ(keys_now(), 11) << height;
        EXPECT_EQ(founded_with(11, 20), Cards::Match::same) << height;
    }
    EXPECT_EQ(founded_with(11, 70), Cards::Match::same);
    EXPECT_EQ(founded_with(12, 70), Cards::Match::other_keys);
}

TEST_F(CardsTest, NeedTheKeyOfTheirOwnBlock) {
    head = 60;
    post(rekeyed_in - 1, card_with(11, 1), second_key, the_operator);
    EXPECT_EQ(keys_now(), 0);
    post(rekeyed_in, card_with(12, 1), first_key, the_operator);
    post(rekeyed_in + 1, card_with(13, 2), first_key, the_operator);
    EXPECT_EQ(keys_now(), 12);
    post(rekeyed_in + 2, card_with(14, 1), second_key, the_operator);
    EXPECT_EQ(keys_now(), 14) << "the last one counts, whatever its number";
    EXPECT_EQ(founded_with(12, rekeyed_in + 3), Cards::Match::other_keys);
}

TEST_F(CardsTest, OfAThiefDoNotCount) {
    post(10, card_with(66, 1), first_key, stranger);
    EXPECT_EQ(keys_now(), 0);
    EXPECT_EQ(founded_with(66, 15), Cards::Match::no_card);
    post(20, card_with(11, 2), first_key, the_operator);
    post(30, card_with(66, UINT64_MAX), first_key, stranger);
    for (const bool old : {false, true}) {
        is_old = old;
        EXPECT_EQ(keys_now(), 11);
        EXPECT_EQ(founded_with(66, 35), Cards::Match::other_keys);
    }
    EXPECT_EQ(cards().next_number(member).value(), UINT64_MAX);
}

TEST_F(CardsTest, OfOlderProgramsCountUntilTheirKeyIsReplaced) {
    is_old = true;
    post(10, card_with(11, 2), first_key, stranger);
    post(11, card_with(12, 1), first_key, stranger);
    EXPECT_EQ(keys_now(), 11);
    EXPECT_EQ(cards().next_number(member).value(), 3U);
    head = 60;
    EXPECT_EQ(keys_now(), 0);
    EXPECT_EQ(founded_with(11, 55), Cards::Match::no_card);
    head = 100;
    EXPECT_EQ(founded_with(11, 20), Cards::Match::same) << "its ledgers stay open";
}

TEST_F(CardsTest, InDeletedBlocksAreReplacedByTheOperator) {
    is_old = true;
    posts.from = 25;
    post(30, card_with(66, 9), first_key, stranger);
    EXPECT_EQ(keys_now(), 0) << "an approved one may be in a deleted block";
    EXPECT_EQ(founded_with(11, 27), Cards::Match::no_card);
    EXPECT_GT(cards().next_number(member).value(), 25U);
    post(35, card_with(11, 26), first_key, the_operator);
    EXPECT_EQ(founded_with(11, 27), Cards::Match::same);
    EXPECT_EQ(founded_with(66, 27), Cards::Match::no_card);
}

TEST(CardsOfAStrangeNode, AreNotTakenForMissing) {
    const sealing::Card card{.member = NodeId(2)};
    const FoundPosts posts{.all = {{.post = {.data = sealing::card_post(card, {})}, .to = {}}}};
    const auto call_node = [](std::string_view, const boost::json::array&) {
        return Result<boost::json::value>(boost::json::parse(R"({"members":[{"id":2}]})"));
    };
    Cards cards({.call_node = call_node, .ledger = {}, .posts = posts});
    EXPECT_EQ(cards.in_force(card.member).error().code, errc::rpc_malformed);
}

}  // namespace
}  // namespace holdfast::app
