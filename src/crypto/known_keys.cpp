// The equation of [RFC 8032 §5.1.7] without the cofactor, as in libsodium: R = S B - k A.
#include "crypto/known_keys.h"

#include <algorithm>

#include <sodium.h>

#include "crypto/edwards.h"
#include "crypto/signature_cache.h"

namespace holdfast::crypto {
namespace {

using Digest = std::array<uint8_t, crypto_hash_sha512_BYTES>;

/// Modulo the order of the base point.
edwards::Encoded reduced(const Digest& number) {
    edwards::Encoded rest{};
    crypto_core_ed25519_scalar_reduce(rest.data(), number.data());
    return rest;
}

Digest sha512(std::initializer_list<ByteView> parts) {
    crypto_hash_sha512_state state;
    crypto_hash_sha512_init(&state);
    for (const ByteView part : parts) crypto_hash_sha512_update(&state, part.data(), part.size());
    Digest digest{};
    crypto_hash_sha512_final(&state, digest.data());
    return digest;
}

}  // namespace

KnownKeys::KnownKeys(const std::vector<NodePublicKey>& keys, const KnownKeys& before) {
    if (verdicts::has_signature_cache()) return;  // that is faster still
    for (const NodePublicKey& key : keys) {
        if (multiples_.size() == keys_max) break;
        if (const auto known = before.multiples_.find(key); known != before.multiples_.end()) {
            multiples_.insert(*known);
            continue;
        }
        edwards::Encoded negative = key.bytes;
        negative.back() ^= 0x80;
        if (auto multiples = edwards::Multiples::of(negative))
            multiples_.emplace(key, std::make_shared<edwards::Multiples>(std::move(*multiples)));
    }
}

bool KnownKeys::confirms(const NodePublicKey& key, ByteView message,
                         const NodeSignature& signature) const {
    // The simulator confirms every other signature, so that its nodes meet both answers.
    if (verdicts::has_signature_cache())
        return signature.bytes[1] % 2 == 0 && crypto::verify(key, message, signature);
    const auto known = multiples_.find(key);
    if (known == multiples_.end()) return false;
    const ByteView r = signature.view().first(32), written_s = signature.view().last(32);
    Digest wide_s{};
    std::ranges::copy(written_s, wide_s.begin());
    const edwards::Encoded s = reduced(wide_s);
    if (!equal(s, written_s)) return false;

    edwards::Point sum;
    edwards::Multiples::of_base().add_to(sum, s);
    known->second->add_to(sum, reduced(sha512({r, key.view(), message})));
    const edwards::Encoded expected = edwards::encode(sum);
    // libsodium refuses an R of small order. A prepared key is a multiple of the base point, so the
    // only such result is the neutral point.
    return equal(expected, r) && expected != edwards::neutral;
}

}  // namespace holdfast::crypto
