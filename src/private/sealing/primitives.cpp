// By libsodium.
#include "private/sealing/primitives.h"

#include <sodium.h>

#include "base/check.h"

namespace holdfast::sealing {

void blake2b(std::span<uint8_t> out, std::initializer_list<ByteView> parts, ByteView key) {
    start_libsodium();
    crypto_generichash_state state;
    crypto_generichash_init(&state, key.data(), key.size(), out.size());
    for (const ByteView part : parts) crypto_generichash_update(&state, part.data(), part.size());
    crypto_generichash_final(&state, out.data(), out.size());
    sodium_memzero(&state, sizeof state);
}

void wipe(std::span<uint8_t> secret) {
    sodium_memzero(secret.data(), secret.size());
}

void start_libsodium() {
    static const bool initialized = sodium_init() >= 0;
    CHECK(initialized, "libsodium starts");
}

}  // namespace holdfast::sealing
