// From Ed25519 to X25519, and the keys of both that one seed gives.
#include "private/sealing/sealing_key.h"

#include <algorithm>

#include <sodium.h>

#include "base/u256.h"
#include "base/wide.h"
#include "private/sealing/primitives.h"

namespace holdfast::sealing {
namespace {

/// 2^255 - 19, the prime of both curves.
constexpr U256 prime(0x7fffffffffffffff, ~uint64_t{0}, ~uint64_t{0}, ~uint64_t{0} - 18);

/// The product modulo the prime, but not fully reduced. It uses that 2^256 is 38 modulo the prime.
U256 multiply(const U256& a, const U256& b) {
    constexpr size_t limbs = std::tuple_size_v<decltype(U256::limbs)>;
    std::array<uint64_t, 2 * limbs> product{};
    for (size_t i = 0; i < limbs; ++i) {
        Wide carry = 0;
        for (size_t j = 0; j < limbs; ++j) {
            carry += Wide{a.limbs[i]} * b.limbs[j] + product[i + j];
            product[i + j] = static_cast<uint64_t>(carry);
            carry >>= 64;
        }
        product[i + limbs] = static_cast<uint64_t>(carry);
    }
    U256 result;
    Wide carry = 0;
    for (size_t i = 0; i < limbs; ++i) {
        carry += Wide{product[i + limbs]} * 38 + product[i];
        result.limbs[i] = static_cast<uint64_t>(carry);
        carry >>= 64;
    }
    const U256 rest = static_cast<uint64_t>(carry) * 38;
    result += rest;
    return result < rest ? result + 38 : result;
}

/// By Fermat's little theorem. Zero for zero.
U256 inverse(const U256& value) {
    const U256 exponent = prime - 2;
    U256 result = 1;
    for (unsigned bit = exponent.bit_length(); bit-- > 0;) {
        result = multiply(result, result);
        if (((exponent >> bit).low64() & 1) != 0) result = multiply(result, value);
    }
    return result;
}

template <class Little>
void reverse_into(Little& to, const auto& from) {
    std::ranges::reverse_copy(from, to.bytes.begin());
}

}  // namespace

// u = (1 + y) / (1 - y). [RFC 7748 §4.1] The top bit is the sign of x, which u does not depend on.
ReceiverKey receiver_key(const crypto::NodePublicKey& listed) {
    crypto::NodePublicKey reversed;
    reverse_into(reversed, listed.bytes);
    reversed.bytes[0] &= 0x7f;
    const U256 y = U256::from_big_endian(reversed.view()).value_or(U256{}) % prime;
    const U256 u = multiply(y + 1, inverse(prime + 1 - y)) % prime;
    ReceiverKey receiver;
    reverse_into(receiver, u.to_big_endian());
    return receiver;
}

SealingKey::SealingKey(const crypto::NodeSeed& seed) : seed_(seed) {
    static_assert(sizeof secret_ == crypto_box_SECRETKEYBYTES);
    start_libsodium();
    crypto_box_seed_keypair(receiver_.bytes.data(), secret_.data(), seed_.bytes.data());
    std::array<uint8_t, crypto_sign_SECRETKEYBYTES> unused{};
    crypto_sign_seed_keypair(listed_.bytes.data(), unused.data(), seed_.bytes.data());
    wipe(unused);
}

SealingKey::~SealingKey() {
    wipe(seed_.bytes);
    wipe(secret_);
}

}  // namespace holdfast::sealing
