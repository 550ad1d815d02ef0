// Hashes that only this node can compute.
#pragma once

#include "base/codec.h"
#include "crypto/ed25519.h"
#include "crypto/hash.h"

namespace holdfast::crypto {

class PrivateHash {
  public:
    explicit PrivateHash(const NodeSeed& secret) : secret_(secret) {}
    [[nodiscard]] Hash32 operator()(std::string_view purpose, ByteView words) const {
        ByteWriter all;
        all.text(purpose);
        all.fixed(secret_);
        all.raw(words);
        return sha256(all.take());
    }

  private:
    NodeSeed secret_;
};

}  // namespace holdfast::crypto
