// Checks Ed25519 signatures of keys that sign often, several times as fast as `verify`, and with
// the same results. It only confirms signatures: libsodium decides about all others.
#pragma once

#include <map>
#include <memory>

#include "crypto/ed25519.h"

namespace holdfast::crypto {

namespace edwards {
class Multiples;
}

/// It never changes, so threads can share it.
class KnownKeys {
  public:
    /// Each key takes 165 KB, and as long to prepare as ten calls of `verify`.
    static constexpr size_t keys_max = 128;

    KnownKeys() = default;
    /// Prepares the first `keys_max` of them. It takes from `before` what that has prepared.
    KnownKeys(const std::vector<NodePublicKey>& keys, const KnownKeys& before);

    /// For any key.
    [[nodiscard]] bool verify(const NodePublicKey& key, ByteView message,
                              const NodeSignature& signature) const {
        return confirms(key, message, signature) || crypto::verify(key, message, signature);
    }
    /// False if the signature is invalid, or the key is not prepared.
    [[nodiscard]] bool confirms(const NodePublicKey& key, ByteView message,
                                const NodeSignature& signature) const;

  private:
    /// Of the negative of each key.
    std::map<NodePublicKey, std::shared_ptr<const edwards::Multiples>> multiples_;
};

}  // namespace holdfast::crypto
