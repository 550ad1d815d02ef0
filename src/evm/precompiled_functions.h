// The functions and prices of the precompiled contracts, by their source.
#pragma once

#include "base/bytes.h"
#include "evm/revision.h"

namespace holdfast::evm {

/// More gas than any call has.
inline constexpr int64_t unaffordable = INT64_MAX;

/// Copies the bytes from `at` on, as many as there are and fit.
inline void copy_part(ByteView input, size_t at, std::span<uint8_t> into) {
    if (at >= input.size()) return;
    std::ranges::copy(input.subspan(at, std::min(into.size(), input.size() - at)), into.begin());
}

/// Bytes from `at` on, with zeros behind the end.
template <size_t size>
std::array<uint8_t, size> part(ByteView input, size_t at) {
    std::array<uint8_t, size> bytes{};
    copy_part(input, at, bytes);
    return bytes;
}

/// [EIP-198], [EIP-2565], [EIP-7823], [EIP-7883]
int64_t price_of_modexp(ByteView input, Revision revision);
std::optional<Bytes> modexp(ByteView input);

/// One gas for each round. [EIP-152]
int64_t price_of_blake2f(ByteView input, Revision revision);
std::optional<Bytes> blake2f(ByteView input);

/// [EIP-1108], [EIP-2537]
int64_t price_of_bn254_pairing(ByteView input, Revision revision);
int64_t price_of_first_sum(ByteView input, Revision revision);
int64_t price_of_second_sum(ByteView input, Revision revision);
int64_t price_of_bls_pairing(ByteView input, Revision revision);
/// Whether a blob has a value at a point. [EIP-4844]
std::optional<Bytes> check_blob(ByteView input);
/// [EIP-7951]
std::optional<Bytes> verify_p256(ByteView input);

}  // namespace holdfast::evm
