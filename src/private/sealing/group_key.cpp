// Each use of a group key has its own derived key. The group key itself is only put into boxes, and
// into the next key post.
#include "private/sealing/group_key.h"

#include <sodium.h>

#include "private/sealing/primitives.h"

namespace holdfast::sealing {
namespace {

constexpr size_t nonce_bytes = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr size_t tag_bytes = crypto_aead_xchacha20poly1305_ietf_ABYTES;
static_assert(nonce_bytes + tag_bytes == seal_bytes);
static_assert(Box::size_bytes == crypto_box_SEALBYTES + Hash32::size_bytes);

using Nonce = std::array<uint8_t, nonce_bytes>;
Nonce nonce_of(ByteView bound, ByteView text, const Hash32& key) {
    Nonce nonce{};
    blake2b(nonce, {bound, text}, key.view());
    return nonce;
}

}  // namespace

GroupKey GroupKey::create(const Hash32& previous, std::span<const ReceiverKey> receivers,
                          const Hash32& random, const SealingKey& maker) {
    Bytes all = to_bytes(previous.view());
    for (const ReceiverKey& receiver : receivers) append(all, receiver.view());
    Hash32 secret = blake2b_256({all, random.view()}, maker.seed_.view());
    GroupKey key(secret);
    wipe(secret.bytes);
    return key;
}

GroupKey::GroupKey(const Hash32& secret) {
    keys_.secret = secret;
    const auto derive = [&](Hash32& key, uint64_t number) {
        crypto_kdf_derive_from_key(key.bytes.data(), key.bytes.size(), number, "holdfast",
                                   keys_.secret.bytes.data());
    };
    start_libsodium();
    derive(keys_.check, 1);
    derive(keys_.nonces, 2);
    derive(keys_.cipher, 3);
    derive(keys_.boxes, 4);
}

GroupKey::~GroupKey() {
    sodium_memzero(&keys_, sizeof keys_);
}

bool GroupKey::operator==(const GroupKey& other) const {
    return sodium_memcmp(keys_.secret.bytes.data(), other.keys_.secret.bytes.data(),
                         Hash32::size_bytes) == 0;
}

Bytes GroupKey::seal(ByteView bound, ByteView text) const {
    const Nonce nonce = nonce_of(bound, text, keys_.nonces);
    Bytes sealed(seal_bytes + text.size());
    std::ranges::copy(nonce, sealed.begin());
    crypto_aead_xchacha20poly1305_ietf_encrypt(sealed.data() + nonce_bytes, nullptr, text.data(),
                                               text.size(), bound.data(), bound.size(), nullptr,
                                               nonce.data(), keys_.cipher.bytes.data());
    return sealed;
}

std::optional<Bytes> GroupKey::open(ByteView bound, ByteView sealed) const {
    if (sealed.size() < seal_bytes) return std::nullopt;
    Bytes text(sealed.size() - seal_bytes);
    const ByteView encrypted = sealed.subspan(nonce_bytes);
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(text.data(), nullptr, nullptr, encrypted.data(),
                                                   encrypted.size(), bound.data(), bound.size(),
                                                   sealed.data(), keys_.cipher.bytes.data()) != 0)
        return std::nullopt;
    // Otherwise a holder of the key could seal one text in many ways, or two with one nonce.
    const Nonce nonce = nonce_of(bound, text, keys_.nonces);
    if (sodium_memcmp(nonce.data(), sealed.data(), nonce.size()) != 0) {
        wipe(text);
        return std::nullopt;
    }
    return text;
}

// A sealed box of libsodium, except that its ephemeral key is derived and not random. It depends on
// this key, so that each holder can make the box again and compare. It also depends on the previous
// post and the receiver, so that the box fits no other place.
Box GroupKey::box(const Hash32& previous, const ReceiverKey& receiver) const {
    Hash32 seed = blake2b_256({previous.view(), receiver.view()}, keys_.boxes.view());
    std::array<uint8_t, crypto_box_PUBLICKEYBYTES> ephemeral{};
    std::array<uint8_t, crypto_box_SECRETKEYBYTES> secret{};
    crypto_box_seed_keypair(ephemeral.data(), secret.data(), seed.bytes.data());
    std::array<uint8_t, crypto_box_NONCEBYTES> nonce{};
    blake2b(nonce, {ephemeral, receiver.view()});
    Box box;
    std::ranges::copy(ephemeral, box.bytes.begin());
    // It fails for points of small order, whose boxes anyone could open.
    if (crypto_box_easy(box.bytes.data() + ephemeral.size(), keys_.secret.bytes.data(),
                        Hash32::size_bytes, nonce.data(), receiver.bytes.data(),
                        secret.data()) != 0)
        box = {};
    wipe(seed.bytes);
    wipe(secret);
    return box;
}

std::optional<GroupKey> GroupKey::unbox(const Box& box, const SealingKey& receiver) {
    Hash32 secret;
    if (crypto_box_seal_open(secret.bytes.data(), box.bytes.data(), Box::size_bytes,
                             receiver.receiver_.bytes.data(), receiver.secret_.data()) != 0)
        return std::nullopt;
    GroupKey key(secret);
    wipe(secret.bytes);
    return key;
}

}  // namespace holdfast::sealing
