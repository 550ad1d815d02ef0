// Sealing, boxes and the conversion of keys: published vectors, those of this format, and the keys
// that libraries treat differently.
#include "private/sealing/group_key.h"

#include <gtest/gtest.h>
#include <sodium.h>

#include "base/random.h"
#include "private/sealing/primitives.h"
#include "private/sealing/testing/test_group.h"

namespace holdfast::sealing {
namespace {

using testing::filled;
using testing::group_key;

Bytes random_bytes(Random& random, size_t size) {
    Bytes bytes(size);
    for (uint8_t& byte : bytes) byte = static_cast<uint8_t>(random.next());
    return bytes;
}

template <class Fixed>
Fixed random_fixed(Random& random) {
    return Fixed::from(random_bytes(random, Fixed::size_bytes)).value();
}

// The library must be the one that the format was designed for.

TEST(SealingVectors, Blake2b) {  // [RFC 7693 §A]
    std::array<uint8_t, 64> hash{};
    blake2b(hash, {view_of("a"), view_of("bc")});
    EXPECT_EQ(to_hex(hash),
              "ba80a53f981c4d0d6a2797b69f12f6e94c212f14685ac4b74b12bb6fdbffa2d1"
              "7d87c5392aab792dc252d5de4533cc9518d38aa8dbf1925ab92386edd4009923");
}

TEST(SealingVectors, Ed25519) {  // [RFC 8032 §7.1]
    const auto seed = fixed_from_hex<crypto::NodeSeed>(
        "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60");
    EXPECT_EQ(to_hex(SealingKey(seed.value()).listed().view()),
              "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a");
}

std::string x25519(std::string_view scalar, std::string_view point) {
    std::array<uint8_t, 32> result{};
    EXPECT_EQ(crypto_scalarmult(result.data(), from_hex(scalar).value().data(),
                                from_hex(point).value().data()),
              0);
    return to_hex(result);
}

TEST(SealingVectors, X25519) {  // [RFC 7748 §5.2]
    EXPECT_EQ(x25519("a546e36bf0527c9d3b16154b82465edd62144c0ac1fc5a18506a2244ba449ac4",
                     "e6db6867583030db3594c1a424b15f7c726624ec26b3353b10a903a6d0ab1c4c"),
              "c3da55379de9c6908e94ea4df28d084f32eccf03491c71f754b4075577a28552");
    EXPECT_EQ(x25519("4b66e9d4d1b4673c5ad22691957d6af5c11b6421e0ea01d42ca4169e7918ba0d",
                     "e5210f12786811d3f4b7959d0538ae2c31dbe7106fc03c3efc4cd549c715a493"),
              "95cbde9476e8907d7aade45cb4b873f88b595a68799fa152e6f8f7647aac7957");
    std::string scalar = "09" + std::string(62, '0'), point = scalar;
    for (int round = 0; round < 1000; ++round) point = std::exchange(scalar, x25519(scalar, point));
    EXPECT_EQ(scalar, "684cf59ba83309552800ef566f2f4d3c1c3887c49360e3875f2eb94d99532c51");
}

TEST(SealingVectors, X25519Exchange) {  // [RFC 7748 §6.1]
    const std::string base = "09" + std::string(62, '0');
    const auto one = "77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a";
    const auto two = "5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb";
    const auto shared = "4a5d9d5ba4ce2de1728e3bf480350f25e07e21c947d19e3376f09b3c1e161742";
    EXPECT_EQ(x25519(one, x25519(two, base)), shared);
    EXPECT_EQ(x25519(two, x25519(one, base)), shared);
}

TEST(SealingVectors, XChaCha20Poly1305) {  // draft-irtf-cfrg-xchacha-03, A.3.1
    const std::string_view text =
        "Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the "
        "future, sunscreen would be it.";
    const Bytes bound = from_hex("50515253c0c1c2c3c4c5c6c7").value();
    Bytes key(32), nonce(24), sealed(text.size() + 16);
    for (size_t i = 0; i < key.size(); ++i) key[i] = static_cast<uint8_t>(0x80 + i);
    for (size_t i = 0; i < nonce.size(); ++i) nonce[i] = static_cast<uint8_t>(0x40 + i);
    crypto_aead_xchacha20poly1305_ietf_encrypt(sealed.data(), nullptr, view_of(text).data(),
                                               text.size(), bound.data(), bound.size(), nullptr,
                                               nonce.data(), key.data());
    EXPECT_EQ(to_hex(sealed),
              "bd6d179d3e83d43b9576579493c0e939572a1700252bfaccbed2902c21396cbb"
              "731c7f1b0b4aa6440bf3a82f4eda7e39ae64c6708c54c216cb96b72e1213b452"
              "2f8c9ba40db5d945b11b69b982c1bb9e3f3fac2bc369488f76b2383565d3fff9"
              "21f9664c97637da9768812f615c68b13b52ec0875924c1c7987947deafd8780acf49");
}

// The vectors of this format: no release may change them.

TEST(GroupKey, HasItsVectors) {
    const GroupKey key = group_key(0x66);
    const auto previous =
        fixed_from_hex<Hash32>("fc0a8e08d51d66443621a035f16f54d367480abd645ef45375a0ad9fc823edd0");
    const SealingKey receiver = testing::sealing_key(2);
    EXPECT_EQ(to_hex(receiver.receiver().view()),
              "9d8d78b9c9e6661e552f2f1af02095ee2f8743fa2e6183f41bb7077ef51b5379");
    EXPECT_EQ(to_hex(key.check().view()),
              "3e2161c9e959ee8d5c2d70e7057604b64d347b30c98e10116dbc6ec45aa70f37");
    const Box box = key.box(previous.value(), receiver.receiver());
    EXPECT_EQ(to_hex(box.view()),
              "d1b56d26222cdf29085fdc6af704b63a2aeaa08c23c73fa675261a0049f52c44"
              "df1c1005a21ac333dd9ff0e7755b2a80cc195e0fe43e028530b881b37cdd5d6a"
              "4b55850a2c71439694a55f3f1b3e4724");
    EXPECT_TRUE(GroupKey::unbox(box, receiver) == key);
    EXPECT_FALSE(GroupKey::unbox(box, testing::sealing_key(1)));
}

TEST(ReceiverKey, IsThatOfLibsodiumForAllGoodKeys) {
    Random random(1);
    for (int i = 0; i < 1000; ++i) {
        const SealingKey key(random_fixed<crypto::NodeSeed>(random));
        ASSERT_EQ(receiver_key(key.listed()), key.receiver());
        if (i >= 100) continue;  // the slowest function here
        std::array<uint8_t, 32> converted{};
        ASSERT_EQ(crypto_sign_ed25519_pk_to_curve25519(converted.data(), key.listed().bytes.data()),
                  0);
        ASSERT_EQ(key.receiver().bytes, converted);
    }
}

/// What a member can register without having a secret key for it.
constexpr std::array<std::array<std::string_view, 2>, 9> odd_keys{{
    // Order 2L: some versions of libsodium refuse it.
    {"9599999999999999999999999999999999999999999999999999999999999999",
     "12c7711cc7711cc7711cc7711cc7711cc7711cc7711cc7711cc7711cc7711c47"},
    // Order 1, 2, 4 and 8, in canonical form and not.
    {"0100000000000000000000000000000000000000000000000000000000000000",
     "0000000000000000000000000000000000000000000000000000000000000000"},
    {"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
     "0000000000000000000000000000000000000000000000000000000000000000"},
    {"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
     "0000000000000000000000000000000000000000000000000000000000000000"},
    {"0000000000000000000000000000000000000000000000000000000000000000",
     "0100000000000000000000000000000000000000000000000000000000000000"},
    {"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
     "0100000000000000000000000000000000000000000000000000000000000000"},
    {"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
     "5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157"},
    {"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
     "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800"},
    // The largest number.
    {"ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff", ""},
}};

TEST(ReceiverKey, IsDefinedForAllBytes) {
    for (const auto& [listed, expected] : odd_keys) {
        const auto key = receiver_key(fixed_from_hex<crypto::NodePublicKey>(listed).value());
        EXPECT_TRUE(expected.empty() || to_hex(key.view()) == expected) << listed;
        const Box box = group_key(1).box({}, key);
        const bool is_worthless = listed != odd_keys.front()[0] && !expected.empty();
        EXPECT_EQ(box == Box{}, is_worthless) << listed;
    }
}

TEST(GroupKey, OpensOnlyWhatItSealed) {
    Random random(2);
    const GroupKey key = group_key(1);
    for (const size_t size : std::array<size_t, 6>{0, 1, 15, 16, 65, 400}) {
        const Bytes text = random_bytes(random, size), bound = random_bytes(random, size / 2);
        const Bytes sealed = key.seal(bound, text);
        EXPECT_EQ(sealed.size(), size + seal_bytes);
        EXPECT_EQ(key.open(bound, sealed), text);
        EXPECT_FALSE(group_key(2).open(bound, sealed));
        EXPECT_FALSE(key.open(view_of("other"), sealed));
        EXPECT_FALSE(key.open(bound, ByteView(sealed).first(sealed.size() - 1)));
        for (size_t at = 0; at < sealed.size(); ++at) {
            Bytes changed = sealed;
            changed[at] ^= static_cast<uint8_t>(1U << random.below(8));
            EXPECT_FALSE(key.open(bound, changed)) << at;
        }
    }
    EXPECT_FALSE(key.open({}, Bytes(seal_bytes - 1)));
}

// A holder of the key could otherwise seal one text in many ways: each is a different post.
TEST(GroupKey, OpensNoTextWithANonceOfItsOwnChoice) {
    const GroupKey key = group_key(1);
    Hash32 cipher;
    crypto_kdf_derive_from_key(cipher.bytes.data(), 32, 3, "holdfast", key.secret().bytes.data());
    const Bytes text(5), bound(3), nonce(24, 7);
    Bytes sealed = nonce;
    sealed.resize(text.size() + seal_bytes);
    crypto_aead_xchacha20poly1305_ietf_encrypt(sealed.data() + 24, nullptr, text.data(),
                                               text.size(), bound.data(), bound.size(), nullptr,
                                               nonce.data(), cipher.bytes.data());
    EXPECT_FALSE(key.open(bound, sealed));
}

TEST(GroupKey, HasANonceForEachText) {
    Random random(3);
    const GroupKey key = group_key(1);
    std::map<Bytes, std::pair<Bytes, Bytes>> texts;
    for (int i = 0; i < 2000; ++i) {
        const Bytes bound{1, static_cast<uint8_t>(random.below(30))};
        const Bytes text = random_bytes(random, random.below(2));
        const Bytes sealed = key.seal(bound, text);
        const auto [known, is_new] =
            texts.try_emplace(to_bytes(ByteView(sealed).first(24)), bound, text);
        EXPECT_TRUE(is_new || known->second == std::pair(bound, text));
    }
}

TEST(GroupKey, IsAnotherForEachListEvenIfRandomBytesRepeat) {
    const Hash32 random = filled<Hash32>(1), previous = filled<Hash32>(2);
    const SealingKey maker = testing::sealing_key(1), other = testing::sealing_key(2);
    const std::array both{maker.receiver(), other.receiver()};
    const GroupKey key = GroupKey::create(previous, both, random, maker);
    EXPECT_TRUE(key == GroupKey::create(previous, both, random, maker));
    EXPECT_FALSE(key == GroupKey::create(previous, std::span(both).first(1), random, maker));
    EXPECT_FALSE(key == GroupKey::create(random, both, random, maker));
    EXPECT_FALSE(key == GroupKey::create(previous, both, previous, maker));
    EXPECT_FALSE(key == GroupKey::create(previous, both, random, other));
}

TEST(GroupKey, LeavesNoCopyInMemory) {
    alignas(GroupKey) std::array<uint8_t, sizeof(GroupKey)> place{};
    std::destroy_at(new (place.data()) GroupKey(filled<Hash32>(0x77)));
    EXPECT_EQ(place, decltype(place){});
    alignas(SealingKey) std::array<uint8_t, sizeof(SealingKey)> other{};
    const auto seed = filled<crypto::NodeSeed>(0x77);
    std::destroy_at(new (other.data()) SealingKey(seed));
    EXPECT_EQ(std::ranges::search(other, seed.bytes).size(), 0U);
}

}  // namespace
}  // namespace holdfast::sealing
