// The libraries that check signatures decide this too.
#include "crypto/curve_points.h"

#include <algorithm>
#include <array>

#include <secp256k1.h>
#include <sodium.h>

namespace holdfast::crypto {

bool is_on_curve(const PublicKey& key) {
    std::array<uint8_t, 1 + PublicKey::size_bytes> tagged{SECP256K1_TAG_PUBKEY_UNCOMPRESSED};
    std::ranges::copy(key.bytes, tagged.begin() + 1);
    secp256k1_pubkey parsed;
    return secp256k1_ec_pubkey_parse(secp256k1_context_static, &parsed, tagged.data(),
                                     tagged.size()) == 1;
}

bool is_on_curve(const NodePublicKey& key) {
    return crypto_core_ed25519_is_valid_point(key.bytes.data()) == 1;
}

}  // namespace holdfast::crypto
