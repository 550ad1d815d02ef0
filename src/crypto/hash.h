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

}  // namespace holdfast::crypto
