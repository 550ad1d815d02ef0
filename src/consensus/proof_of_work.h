// A Seal asks for a proof of work. The hash of a sealed header is a number at or below its target,
// and its last eight bytes are the nonce that was searched for. The engine, the miner and the tests
// share this definition.
#pragma once

#include <array>
#include <optional>
#include <string_view>

#include "base/bytes.h"

namespace holdfast::consensus {

using Target = std::array<uint8_t, 32>;  ///< a number, big-endian

inline constexpr size_t nonce_bytes = 8;  ///< little-endian, like all our encodings

/// SHA-256 of SHA-256. Read as a number, it is big-endian. [Nakamoto §4]
Hash32 seal_hash(ByteView header);
inline bool meets(const Hash32& hash, const Target& target) {
    return hash.bytes <= target;
}
/// What a header contains of its payload: SHA-256 of the first 32 bytes and the SHA-256 of the
/// rest. So 32 more bytes prove to a reader of the header how the payload begins, however long it
/// is.
Hash32 payload_digest(ByteView payload);
Hash32 payload_digest(ByteView beginning, const Hash32& rest);
/// The header must be long enough to hold one.
void set_nonce(Bytes& header, uint64_t nonce);
/// The first of `tries` nonces from `first` on that seals the header.
std::optional<uint64_t> find_nonce(Bytes header, const Target& target, uint64_t first,
                                   uint64_t tries);

/// Nonces that differ only in their highest byte, which is hashed last. Trying them together is so
/// much faster that a miner should.
inline constexpr uint64_t nonces_together = 256;
/// The nonce with these lower seven bytes that seals the header.
std::optional<uint64_t> find_nonce_above(Bytes& header, const Target& target, uint64_t low);

/// The note in the status of a node that cannot follow the heaviest chain.
inline constexpr std::string_view outweighed_note =
    "more work is done below what is final here: ask others, or `holdfast init --rejoin --discard`";

}  // namespace holdfast::consensus
