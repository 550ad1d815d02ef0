// Prepared keys confirm exactly the signatures that libsodium accepts.
#include "crypto/known_keys.h"

#include <gtest/gtest.h>
#include <sodium.h>

#include "base/random.h"
#include "crypto/edwards.h"

namespace holdfast::crypto {
namespace {

using edwards::Encoded;

template <size_t size>
std::array<uint8_t, size> drawn(Random& random) {
    std::array<uint8_t, size> bytes{};
    for (uint8_t& byte : bytes) byte = static_cast<uint8_t>(random.below(256));
    return bytes;
}

Encoded base_times(const Encoded& factor) {
    Encoded point{};
    EXPECT_EQ(crypto_scalarmult_ed25519_base_noclamp(point.data(), factor.data()), 0);
    return point;
}

/// With S = r + k a, for any R and A.
NodeSignature made_by_hand(const Encoded& r, const Encoded& point_r, const Encoded& a,
                           const NodePublicKey& key, ByteView message) {
    Bytes hashed = to_bytes(point_r);
    append(hashed, key.view());
    append(hashed, message);
    std::array<uint8_t, 64> digest{};
    crypto_hash_sha512(digest.data(), hashed.data(), hashed.size());
    Encoded s{};
    crypto_core_ed25519_scalar_reduce(s.data(), digest.data());
    crypto_core_ed25519_scalar_mul(s.data(), s.data(), a.data());
    NodeSignature signature;
    std::ranges::copy(point_r, signature.bytes.begin());
    crypto_core_ed25519_scalar_add(&signature.bytes[32], s.data(), r.data());
    return signature;
}

TEST(Edwards, ProductsAreThoseOfLibsodium) {
    Random random(1);
    std::vector<Encoded> factors{{1}, {31}, {32}, {33}, {63}, {64}};
    // Each digit at its limits: all 63, all 32, all 33.
    for (const uint32_t four : {0xffffffU, 0x820820U, 0x861861U}) {
        Encoded& factor = factors.emplace_back();
        for (size_t at = 0; at < factor.size(); ++at)
            factor[at] = static_cast<uint8_t>(four >> (at % 3 * 8));
    }
    for (size_t count = 0; count < 2000; ++count) factors.push_back(drawn<32>(random));
    for (Encoded& factor : factors) {
        factor.back() &= 0x1f;
        edwards::Point product;
        edwards::Multiples::of_base().add_to(product, factor);
        ASSERT_EQ(to_hex(edwards::encode(product)), to_hex(base_times(factor))) << to_hex(factor);
    }
}

TEST(Edwards, NumbersFromPOnAreEncodedAsTheirRest) {
    constexpr uint64_t all = (uint64_t{1} << 51) - 1;
    for (uint8_t rest = 0; rest < 19; ++rest)
        EXPECT_EQ(edwards::encode({.y = {all - 18 + rest, all, all, all, all}}), Encoded{rest});
    EXPECT_EQ(to_hex(edwards::encode({.y = {all - 19, all, all, all, all}})),
              "ec" + std::string(60, 'f') + "7f");
}

TEST(Edwards, ANumberDividedByItselfIsOne) {
    Random random(3);
    for (size_t count = 0; count < 20'000; ++count) {
        edwards::Number z{};
        for (uint64_t& limb : z) {
            const uint64_t power = uint64_t{1} << random.below(52);
            limb = std::array{uint64_t{0}, power, power - 1, random.next() >> 12}[random.below(4)];
        }
        const Encoded expected = z == edwards::Number{} ? Encoded{} : edwards::neutral;
        ASSERT_EQ(edwards::encode({.y = z, .z = z}), expected) << count;
    }
}

TEST(KnownKeys, ConfirmEachSignatureAndNoneWithAChangedBit) {
    Random random(2);
    for (size_t keys = 0; keys < 64; ++keys) {
        const NodeKey key(NodeSeed{drawn<32>(random)});
        const KnownKeys known({key.public_key()}, {});
        for (size_t bit = keys; bit < 1024; bit += 64) {
            Bytes message = to_bytes(drawn<64>(random));
            NodeSignature signature = key.sign(message);
            ASSERT_TRUE(known.confirms(key.public_key(), message, signature));
            (bit < 512 ? signature.bytes[bit / 8] : message[bit / 8 - 64]) ^=
                static_cast<uint8_t>(1U << (bit % 8));
            ASSERT_FALSE(known.verify(key.public_key(), message, signature)) << bit;
        }
    }
}

TEST(KnownKeys, RefuseWhatFitsTheEquationButNotLibsodium) {
    const Encoded a{7}, r{9};
    const NodePublicKey key{base_times(a)};
    const KnownKeys known({key}, {});
    const Bytes message{1};
    NodeSignature good = made_by_hand(r, base_times(r), a, key, message);
    ASSERT_TRUE(known.confirms(key, message, good));

    const NodeSignature neutral_r = made_by_hand({}, {1}, a, key, message);
    EXPECT_FALSE(verify(key, message, neutral_r));
    EXPECT_FALSE(known.verify(key, message, neutral_r));

    const Bytes order =
        from_hex("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010").value();
    sodium_add(&good.bytes[32], order.data(), order.size());
    EXPECT_FALSE(verify(key, message, good));
    EXPECT_FALSE(known.verify(key, message, good));

    const NodePublicKey neutral{{1}};
    const NodeSignature by_any = made_by_hand(r, base_times(r), {}, neutral, message);
    EXPECT_FALSE(KnownKeys({neutral}, {}).verify(neutral, message, by_any));
}

TEST(KnownKeys, LeaveKeysOfAnotherOrderToLibsodium) {
    const Encoded a{7}, r{9}, of_order_four{};
    Encoded of_order_two{};
    ASSERT_EQ(
        crypto_core_ed25519_add(of_order_two.data(), of_order_four.data(), of_order_four.data()),
        0);
    for (const Encoded& small : {of_order_two, of_order_four}) {
        NodePublicKey mixed;
        ASSERT_EQ(crypto_core_ed25519_add(mixed.bytes.data(), base_times(a).data(), small.data()),
                  0);
        const KnownKeys known({mixed}, {});
        size_t valid = 0;
        for (uint8_t number = 0; number < 32; ++number) {
            const Bytes message{number};
            const NodeSignature usual = made_by_hand(r, base_times(r), a, mixed, message);
            EXPECT_EQ(known.verify(mixed, message, usual), verify(mixed, message, usual));
            if (verify(mixed, message, usual)) ++valid;
            // For some messages, this one fits the equation.
            EXPECT_FALSE(known.verify(mixed, message, made_by_hand({}, small, a, mixed, message)));
        }
        EXPECT_GT(valid, 0U);
        EXPECT_LT(valid, 32U);
    }
}

TEST(Edwards, OnlyPointsOfTheGroupHaveMultiples) {
    EXPECT_TRUE(edwards::Multiples::of(base_times({3})));
    Encoded signed_neutral = edwards::neutral, beyond_p{};
    signed_neutral.back() = 0x80;
    beyond_p.fill(0xff);
    beyond_p.front() = 0xee;  // p + 1
    beyond_p.back() = 0x7f;
    for (const Encoded& other : {Encoded{2}, Encoded{}, edwards::neutral, signed_neutral, beyond_p})
        EXPECT_FALSE(edwards::Multiples::of(other)) << to_hex(other);
}

TEST(KnownKeys, PrepareALimitedNumberAndForgetThoseThatLeft) {
    std::vector<NodeKey> signers;
    std::vector<NodePublicKey> keys;
    for (size_t number = 0; number <= KnownKeys::keys_max; ++number)
        keys.push_back(signers.emplace_back(NodeSeed{{static_cast<uint8_t>(number)}}).public_key());
    const auto confirms = [&](const KnownKeys& known, size_t number) {
        const NodeSignature signature = signers[number].sign({});
        EXPECT_TRUE(known.verify(keys[number], {}, signature));
        return known.confirms(keys[number], {}, signature);
    };
    const KnownKeys first(keys, {});
    EXPECT_TRUE(confirms(first, KnownKeys::keys_max - 1));
    EXPECT_FALSE(confirms(first, KnownKeys::keys_max));
    const KnownKeys next({keys[1], keys.back()}, first);
    EXPECT_FALSE(confirms(next, 0));
    EXPECT_TRUE(confirms(next, 1));
    EXPECT_TRUE(confirms(next, KnownKeys::keys_max));
}

}  // namespace
}  // namespace holdfast::crypto
