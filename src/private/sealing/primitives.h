// BLAKE2b, and memory that held secrets.
#pragma once

#include <initializer_list>

#include "base/bytes.h"

namespace holdfast::sealing {

/// BLAKE2b of these parts in a row, with the size of `out`. [RFC 7693]
void blake2b(std::span<uint8_t> out, std::initializer_list<ByteView> parts, ByteView key = {});
inline Hash32 blake2b_256(std::initializer_list<ByteView> parts, ByteView key = {}) {
    Hash32 hash;
    blake2b(hash.bytes, parts, key);
    return hash;
}

/// Overwrites the secret with zeros, in a way that the compiler cannot optimize away.
void wipe(std::span<uint8_t> secret);

/// Wipes these bytes at the end of a scope, however it is left.
class WipeGuard {
  public:
    explicit WipeGuard(Bytes& bytes) : bytes_(bytes) {}
    WipeGuard(const WipeGuard&) = delete;
    WipeGuard& operator=(const WipeGuard&) = delete;
    ~WipeGuard() { wipe(bytes_); }

  private:
    Bytes& bytes_;
};

/// Call it before any other function of libsodium. Repeated calls cost almost nothing.
void start_libsodium();

}  // namespace holdfast::sealing
