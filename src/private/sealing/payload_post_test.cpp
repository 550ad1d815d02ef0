// Payload posts of all critical sizes, and those that others change, copy or invent.
#include "private/sealing/payload_post.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "chain/transactions/transaction.h"
#include "crypto/secp256k1.h"
#include "private/sealing/testing/test_group.h"

namespace holdfast::sealing {
namespace {

KeyInForce new_key() {
    const testing::KeyPostParts parts;
    return std::get<KeyInForce>(judge_key_post(parts.post(), testing::soon_enough_s,
                                               testing::former_key(), testing::three_members(),
                                               testing::own_keys(1)));
}

const SenderNonce here{.sender = testing::filled<Address>(0x11), .nonce = 7};

Bytes payload_post(const Content& content, const KeyInForce& now = new_key(),
                   const SenderNonce& place = here, uint8_t signer = 2) {
    const auto draft = draft_payload_post(now, place, content);
    return finish_payload_post(draft.value(), testing::voting_key(signer).sign(draft->message));
}

Content content_from(uint8_t member, Bytes bytes) {
    return {.member = NodeId(member), .type = ContentType::payload, .bytes = std::move(bytes)};
}

/// Why a post does not count, such as "private.other_key".
std::string reading(ByteView post, const KeyInForce& now, const SenderNonce& place = here) {
    const auto content = open_payload_post(post, now, place);
    return content ? "counts" : std::string(content.error().code.name);
}

const Content hello = content_from(2, to_bytes(view_of("hello")));

TEST(PayloadPost, IsThatOfTheReferenceModel) {
    const Bytes post = payload_post(hello);
    EXPECT_EQ(post.size(), 1098U);
    EXPECT_EQ(to_hex(ByteView(post).subspan(34, 24)),
              "6a7159637d3c9de14bb8b1276571421b4ddde4396e4542cc");
    EXPECT_EQ(to_hex(id_of(post).view()),
              "3453ee1597dc8f33b70c6b48344987d5f23c0f19d4574f4f9b71f71c5ece17ac");
    EXPECT_EQ(open_payload_post(post, new_key(), here), hello);
}

TEST(PayloadPost, HidesItsSize) {
    // 74 bytes of the post are not padded. 947 bytes of content fill the smallest one.
    const std::map<size_t, size_t> sizes{{0, 1024},         {1, 1024},        {947, 1024},
                                         {948, 1088},       {10'000, 10'240}, {129'024, 130'876},
                                         {130'799, 130'876}};
    const KeyInForce now = new_key();
    for (const auto& [content_bytes, padded_bytes] : sizes) {
        Content content = content_from(2, Bytes(content_bytes, 0x5a));
        content.type = ContentType::messages;
        const Bytes post = payload_post(content, now);
        EXPECT_EQ(post.size(), padded_bytes + 74) << content_bytes;
        EXPECT_EQ(open_payload_post(post, now, here), content) << content_bytes;
    }
    EXPECT_EQ(draft_payload_post(now, here, content_from(2, Bytes(130'800))).error().code,
              errc::too_large);
}

TEST(PayloadPost, CountsInOneTransactionOnly) {
    const KeyInForce now = new_key();
    const Bytes post = payload_post(hello, now);
    const SenderNonce copied{.sender = testing::filled<Address>(0x12), .nonce = here.nonce};
    const SenderNonce repeated{.sender = here.sender, .nonce = here.nonce + 1};
    for (const SenderNonce& place : {copied, repeated})
        EXPECT_EQ(reading(post, now, place), "private.does_not_open");
}

TEST(PayloadPost, CountsUnderTheKeyInForceOnly) {
    KeyInForce now = new_key();
    const Bytes old_post = payload_post(hello, testing::former_key());
    EXPECT_EQ(reading(old_post, now), "private.other_key");
    // Not even if the group had the same key twice.
    const Bytes post = payload_post(hello, now);
    now.record.post = Hash32{};
    EXPECT_EQ(reading(post, now), "private.other_key");
    Bytes renamed = post;
    std::fill_n(renamed.begin() + 2, 32, uint8_t{0});
    EXPECT_EQ(reading(renamed, now), "private.does_not_open");
}

// An auditor has the group key too.
TEST(PayloadPost, NeedsTheSignatureOfItsMember) {
    const KeyInForce now = new_key();
    EXPECT_EQ(reading(payload_post(hello, now, here, 3), now), "private.bad_signature");
    EXPECT_EQ(reading(payload_post(content_from(9, {}), now, here, 9), now),
              "private.not_a_member");
    KeyInForce other_ledger = now;
    other_ledger.record.genesis = Hash32{};
    EXPECT_EQ(reading(payload_post(hello, other_ledger), now), "private.bad_signature");
}

/// With a valid signature, and another end.
Bytes with_text_size(size_t text_bytes, uint8_t last) {
    const KeyInForce now = new_key();
    const auto draft = draft_payload_post(now, here, hello);
    Bytes text = to_bytes(testing::voting_key(2).sign(draft->message).view());
    append(text, draft->inner);
    text.resize(text_bytes);
    text.back() = last;
    Bytes post = to_bytes(ByteView(draft->bound).first(34));
    append(post, now.key.seal(draft->bound, text));
    return post;
}

TEST(PayloadPost, HasOneForm) {
    const KeyInForce now = new_key();
    EXPECT_EQ(with_text_size(1024, 0), payload_post(hello));
    for (const auto& [size, last] :
         {std::pair(1023, 0), {1025, 0}, {1088, 0}, {82, 'o'}, {80, 0}, {1024, 1}, {64, 0}, {1, 0}})
        EXPECT_EQ(reading(with_text_size(static_cast<size_t>(size), static_cast<uint8_t>(last)),
                          now, here),
                  "private.malformed")
            << size;
}

TEST(PayloadPost, IsRefusedAfterAnyChange) {
    const KeyInForce now = new_key();
    const Bytes post = payload_post(hello, now);
    for (size_t at = 0; at < post.size(); ++at) {
        Bytes changed = post;
        changed[at] ^= 1;
        EXPECT_FALSE(open_payload_post(changed, now, here)) << at;
        EXPECT_FALSE(open_payload_post(ByteView(post).first(at), now, here)) << at;
    }
}

// Two copies of a node, or one that was put back from an old copy, use the same transaction twice.
TEST(PayloadPost, UsesEachNonceForOneText) {
    const KeyInForce now = new_key();
    Random random(1);
    std::map<Bytes, Bytes> posts;
    for (int i = 0; i < 300; ++i) {
        const SenderNonce place{.sender = here.sender, .nonce = random.below(20)};
        const Bytes post =
            payload_post(content_from(2, {static_cast<uint8_t>(random.below(8))}), now, place);
        const Bytes nonce = to_bytes(ByteView(post).subspan(34, 24));
        EXPECT_EQ(posts.try_emplace(nonce, post).first->second, post);
    }
    EXPECT_GT(posts.size(), 100U);
}

// Of type dynamic_fee, it would not.
TEST(PayloadPost, OfTheLargestSizeFitsALegacyTransaction) {
    chain::Transaction transaction{.type = chain::TxType::legacy,
                                   .chain_id = chain::chain_id_max,
                                   .nonce = (uint64_t{4096} << 40) - 1,
                                   .max_priority_fee_per_gas = 0xffff'ffff,
                                   .max_fee_per_gas = 0xffff'ffff,
                                   .gas_limit = 0xff'ffff,
                                   .to = here.sender,
                                   .data = Bytes(post_bytes_max, 0xff)};
    ASSERT_TRUE(chain::sign_transaction(transaction, testing::filled<crypto::SecretKey>(1)));
    EXPECT_LE(chain::encode_transaction(transaction).size(), chain::transaction_bytes_max);
}

}  // namespace
}  // namespace holdfast::sealing
