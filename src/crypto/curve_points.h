// Whether bytes from outside are a public key. No secret key belongs to any other bytes, so money
// or votes that depend on them are lost.
#pragma once

#include "crypto/ed25519.h"
#include "crypto/secp256k1.h"

namespace holdfast::crypto {

/// A point of secp256k1.
bool is_on_curve(const PublicKey& key);
/// A point of the main subgroup of Ed25519, in its canonical form. One in 16 random strings is one.
bool is_on_curve(const NodePublicKey& key);

}  // namespace holdfast::crypto
