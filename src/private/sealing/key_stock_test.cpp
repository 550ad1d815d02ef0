// What a stock opens after it has destroyed a key, and what an old copy of it still can.
#include "private/sealing/key_stock.h"

#include <algorithm>
#include <set>

#include <gtest/gtest.h>

#include "private/sealing/card.h"
#include "private/sealing/former_keys.h"
#include "private/sealing/key_post.h"
#include "private/sealing/payload_post.h"
#include "private/sealing/primitives.h"
#include "private/sealing/testing/test_group.h"

namespace holdfast::sealing {
namespace {

/// Member 2 has the stock, and member 1 creates ledgers with it.
class KeyStockTest : public ::testing::Test {
  protected:
    struct Ledger {
        crypto::NodePublicKey key;  ///< of member 2
        KeyRecord first;
        std::vector<std::pair<KeyRecord, Bytes>> payloads;  ///< one for each group key
    };

    KeyStockTest() { publish(); }

    void publish() {
        if (auto offer = stock.next_offer(NodeId(2), offers)) offers.push_back(*offer);
    }
    crypto::NodePublicKey use_key() {
        const auto key = offers.back().pick(0, 2, {}).value();
        stock.take(key);
        publish();
        return key;
    }
    Bytes post(Result<UnsignedKeyPost> draft) {
        const auto signature = testing::voting_key(1).sign(draft.value().message);
        return key_posts.emplace_back(finish_key_post(std::move(*draft), signature));
    }
    Ledger create_ledger() {
        Ledger ledger{.key = use_key()};
        chain::Genesis genesis;
        genesis.chain_id = 77;
        for (uint8_t id = 1; id <= 2; ++id)
            genesis.members.members.push_back(
                {.id = NodeId(id),
                 .voting_key = testing::voting_key(id).public_key(),
                 .transport_key = id == 1 ? testing::sealing_key(1).listed() : ledger.key,
                 .operator_account = testing::filled<Address>(id),
                 .endpoint = fmt::format("node{}.example:1", id)});
        const OwnKeys own = testing::own_keys(1);
        const Bytes first = post(draft_first_key_post(genesis, maker));
        const KeyInForce old = std::get<FirstKey>(judge_first_key_post(first, 0, own)).key;
        const Group group{.members = old.record.members};
        const Bytes second = post(draft_key_post(old, group, {}, maker));
        const auto next = judge_key_post(second, key_seconds_min, old, group, own);
        for (const KeyInForce& key : {old, std::get<KeyInForce>(next)}) {
            const auto draft = draft_payload_post(key, {}, {.member = NodeId(1)}).value();
            const auto signature = testing::voting_key(1).sign(draft.message);
            ledger.payloads.emplace_back(key.record, finish_payload_post(draft, signature));
        }
        ledger.first = old.record;
        return ledger;
    }
    /// With the common key, all keys in the file, and many that it will derive.
    [[nodiscard]] size_t payloads_opened(const Bytes& file, const Ledger& ledger) const {
        auto opened = KeyStock::open(file, common).value();
        opened.follow(std::array{KeyOffer{.key_count = offers.back().key_count + 20}});
        auto keys = opened.keys();
        keys.push_back(common);
        size_t count = 0;
        for (const KeyChain& found : KeySearch(keys).find(key_posts))
            for (const KnownKey& known : found.keys)
                for (const auto& [record, payload] : ledger.payloads)
                    if (open_payload_post(payload, {record, known.key}, {})) ++count;
        return count;
    }

    SealingKey common = testing::sealing_key(2);
    KeyMaker maker{.signer = NodeId(1), .sealing_key = testing::sealing_key(1), .random = {}};
    KeyStock stock{testing::filled<Hash32>(7)};
    KeyStock old_copy = stock;
    std::vector<KeyOffer> offers;
    std::vector<Bytes> key_posts;
};

TEST_F(KeyStockTest, OpensNothingOfAnErasedLedgerAndAllOfTheOthers) {
    const Ledger before = create_ledger(), erased = create_ledger(), after = create_ledger();
    EXPECT_EQ(payloads_opened(stock.seal(common), erased), 2U);
    stock.destroy(erased.key);
    const Bytes file = stock.seal(common);
    EXPECT_EQ(payloads_opened(file, erased), 0U);
    EXPECT_EQ(payloads_opened(file, before), 2U);
    EXPECT_EQ(payloads_opened(file, after), 2U);
    EXPECT_EQ(payloads_opened(old_copy.seal(common), erased), 2U) << "so it must be replaced";
}

// This also fixes how keys are derived and stored, on which old copies depend.
TEST_F(KeyStockTest, FileHasNeitherADestroyedSeedNorALinkOfTheChainBeforeIt) {
    std::vector<Hash32> secrets{testing::filled<Hash32>(7)};
    for (size_t count = 0; count < 3; ++count)
        secrets.push_back(blake2b_256({view_of("chain")}, secrets.back().view()));
    secrets.push_back(blake2b_256({view_of("key")}, secrets.back().view()));
    const auto secrets_in_file = [&] {
        const ByteView format = view_of("holdfast key stock 1");
        const GroupKey cipher(blake2b_256({format}, common.seed().view()));
        const Bytes text = cipher.open(format, stock.seal(common)).value();
        return std::ranges::count_if(secrets, [&](const Hash32& secret) {
            return !std::ranges::search(text, secret.bytes).empty();
        });
    };
    EXPECT_EQ(secrets_in_file(), 1);
    stock.destroy(offers.back().spare[3]);
    EXPECT_EQ(secrets_in_file(), 0);
}

TEST_F(KeyStockTest, OldCopyFindsAllLaterKeysAndOffersNoneAgain) {
    std::set<crypto::NodePublicKey> used;
    for (size_t count = 0; count < 100; ++count) used.insert(use_key());
    EXPECT_EQ(used.size(), 100U);
    old_copy.follow(offers);
    EXPECT_EQ(old_copy.seal(common), stock.seal(common));
    EXPECT_EQ(old_copy.next_offer(NodeId(2), offers), std::nullopt);
}

TEST_F(KeyStockTest, OldCopyDestroysAKeyThatItHasYetToDerive) {
    for (size_t count = 0; count < 2 * reserve_keys; ++count) use_key();
    const Ledger ledger = create_ledger();
    old_copy.destroy(ledger.key);
    EXPECT_EQ(payloads_opened(old_copy.seal(common), ledger), 0U);
}

TEST_F(KeyStockTest, ConfirmsKeysAgainWhoseOffersAreLost) {
    std::vector<crypto::NodePublicKey> used;
    for (size_t count = 0; count < 2 * reserve_keys; ++count) used.push_back(use_key());
    stock.destroy(used.back());
    offers.resize(1);
    EXPECT_TRUE(offers.front().names(used[reserve_keys]));
    stock.follow(offers);
    publish();
    for (const auto& key : used) {
        EXPECT_TRUE(offers.front().names(key) || offers.back().names(key));
        EXPECT_EQ(std::ranges::count(offers.back().spare, key), 0);
    }
}

TEST_F(KeyStockTest, MembersPickDifferentKeysAlsoFromDifferentOffers) {
    const KeyOffer first = offers.back();
    const auto waiting = first.pick(1, 2, {}).value();
    for (size_t count = 0; count < spare_keys_max; ++count) EXPECT_NE(use_key(), waiting);
    EXPECT_NE(offers.back().pick(1, 2, std::array{waiting}), waiting);
    EXPECT_EQ(first.pick(1, 2, first.spare), std::nullopt);
    EXPECT_EQ(std::ranges::count(offers.back().spare, stock.take_from_reserve()->listed()), 0);
}

TEST_F(KeyStockTest, StrangerCannotTieAKeyToALedger) {
    const Ledger ledger = create_ledger();
    const Group others{.members = {{.id = NodeId(2), .sealing_key = use_key()}}};
    // With a former key of zeros, it looks like a first post.
    const KeyInForce made_up{.record = {.post = ledger.first.genesis}, .key = GroupKey(Hash32{})};
    post(draft_key_post(made_up, others, {}, maker));
    const auto keys = stock.keys();
    const KeyChain found = KeySearch(keys).find(key_posts).at(0);
    ASSERT_EQ(found.keys.size(), 3U);
    const Access access = find_access(ledger.first.post, key_posts, found, keys);
    ASSERT_EQ(access.keys.size(), 1U);
    EXPECT_EQ(access.keys[0].listed(), ledger.key);
    EXPECT_TRUE(access.is_current);

    post(draft_key_post({ledger.payloads.back().first, testing::group_key(1)}, {}, {}, maker));
    EXPECT_FALSE(find_access(ledger.first.post, key_posts, found, keys).is_current);
}

TEST_F(KeyStockTest, PostForSeveralKeysOfOneMemberTiesNone) {
    const Ledger ledger = create_ledger();
    const auto keys = stock.keys();
    const Group twice{.members = {{.sealing_key = use_key()}, {.sealing_key = use_key()}}};
    post(draft_key_post({ledger.first, open_key(key_posts[0], keys).value()}, twice, {}, maker));
    const KeyChain found = KeySearch(keys).find(key_posts).at(0);
    const Access access = find_access(ledger.first.post, key_posts, found, keys);
    EXPECT_EQ(access.keys.size(), 1U);
    EXPECT_TRUE(access.has_more_keys);
}

TEST_F(KeyStockTest, FileNeedsTheCommonKey) {
    Bytes file = stock.seal(common);
    EXPECT_FALSE(KeyStock::open(file, testing::sealing_key(3)));
    file.pop_back();
    EXPECT_FALSE(KeyStock::open(file, common));
}

TEST_F(KeyStockTest, OfferIsBoundToItsCardAndLedger) {
    const auto shared = testing::filled<Hash32>(1);
    Bytes bytes = offer_post(offers.back(), shared, common);
    EXPECT_EQ(read_offer(bytes).value(), offers.back());
    EXPECT_TRUE(verify_offer(bytes, shared, common.listed()));
    EXPECT_FALSE(verify_offer(bytes, {}, common.listed()));
    EXPECT_FALSE(verify_offer(bytes, shared, testing::sealing_key(3).listed()));
    bytes[100] ^= 1;
    EXPECT_FALSE(verify_offer(bytes, shared, common.listed()));
    EXPECT_FALSE(read_offer(offer_post({.key_count = stock_keys_max + 1}, shared, common)));
    EXPECT_FALSE(read_card(bytes));
    EXPECT_FALSE(read_offer(card_post({}, {})));
    EXPECT_EQ(card_post({}, {}).size(), card_post_bytes);
}

}  // namespace
}  // namespace holdfast::sealing
