// Hashing headers, and the search for nonces as a plain loop: enough for tests and simulations.
#include "consensus/proof_of_work.h"

#include <algorithm>

#include "base/check.h"
#include "crypto/hash.h"

namespace holdfast::consensus {

Hash32 seal_hash(ByteView header) {
    return crypto::sha256(crypto::sha256(header).view());
}

Hash32 payload_digest(ByteView payload) {
    const size_t beginning = std::min(payload.size(), Hash32::size_bytes);
    return payload_digest(payload.first(beginning), crypto::sha256(payload.subspan(beginning)));
}

Hash32 payload_digest(ByteView beginning, const Hash32& rest) {
    Bytes both = to_bytes(beginning);
    both.insert(both.end(), rest.bytes.begin(), rest.bytes.end());
    return crypto::sha256(both);
}

void set_nonce(Bytes& header, uint64_t nonce) {
    CHECK(header.size() >= nonce_bytes, "a header ends with its nonce");
    const size_t begin = header.size() - nonce_bytes;
    for (size_t i = 0; i < nonce_bytes; ++i)
        header[begin + i] = static_cast<uint8_t>(nonce >> (8 * i));
}

std::optional<uint64_t> find_nonce(Bytes header, const Target& target, uint64_t first,
                                   uint64_t tries) {
    for (uint64_t i = 0; i < tries; ++i) {
        set_nonce(header, first + i);
        if (meets(seal_hash(header), target)) return first + i;
    }
    return std::nullopt;
}

std::optional<uint64_t> find_nonce_above(Bytes& header, const Target& target, uint64_t low) {
    set_nonce(header, low);
    const crypto::PrefixedSha256 all_but_last(ByteView(header).first(header.size() - 1));
    for (uint64_t high = 0; high < nonces_together; ++high) {
        const auto last = static_cast<uint8_t>(high);
        if (meets(crypto::sha256(all_but_last({&last, 1}).view()), target))
            return low | high << (8 * (nonce_bytes - 1));
    }
    return std::nullopt;
}

}  // namespace holdfast::consensus
