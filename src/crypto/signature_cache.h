// A cache of checked signatures, for a process with many nodes, such as the simulator: there, each
// node checks what another has checked already. A real node keeps this off.
#pragma once

#include <optional>

#include "crypto/ed25519.h"
#include "crypto/secp256k1.h"

namespace holdfast::crypto {

/// Turns the cache on for the whole process, which must then check signatures on one thread only.
/// The results are the same as without it.
void enable_signature_cache();

namespace verdicts {

bool has_signature_cache();

/// Null: not in the cache, or the cache is off.
std::optional<bool> find(const NodePublicKey& key, ByteView message,
                         const NodeSignature& signature);
void keep(const NodePublicKey& key, ByteView message, const NodeSignature& signature, bool valid);
std::optional<PublicKey> find(const Hash32& digest, const RecoverableSignature& signature);
void keep(const Hash32& digest, const RecoverableSignature& signature, const PublicKey& key);

}  // namespace verdicts
}  // namespace holdfast::crypto
