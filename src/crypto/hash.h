// Hash functions. Ethereum's objects have Keccak-256; our own messages and files use SHA-256.
#pragma once

#include <array>

#include "base/bytes.h"

namespace holdfast::crypto {

/// Keccak-256 with the original padding (not SHA3-256). [YP §App. B]
Hash32 keccak256(ByteView data);

/// SHA-256. [FIPS 180-4]
Hash32 sha256(ByteView data);

/// SHA-256 of many messages with the same beginning, which is processed only once.
class PrefixedSha256 {
  public:
    explicit PrefixedSha256(ByteView beginning);
    [[nodiscard]] Hash32 operator()(ByteView rest) const;

  private:
    std::array<uint32_t, 28> state_{};  ///< OpenSSL's
};

/// Keccak-256 with a memory of its last results. Contracts find their slots by hashes of one or two
/// words, and mostly by the same ones again: a token's transfer needs five, for two holders.
/// The same result as `keccak256`. Each thread that calls it has a table of 550 KB.
Hash32 keccak256_of_recent(ByteView data);

}  // namespace holdfast::crypto
