// The payload: a random nonce, then chunks, each with its number and whether it is the last. [age]
#include "age/file.h"

#include "age/primitives.h"
#include "base/check.h"
#include "crypto/ed25519.h"

namespace holdfast::age {
namespace {

constexpr size_t nonce_bytes = 16, sealed_bytes = chunk_bytes + tag_bytes;

/// Eleven bytes for the number, which thus never repeats, and one for the end.
Nonce nonce_of(uint64_t chunk, bool is_last) {
    Nonce nonce{};
    for (size_t i = 0; i < sizeof chunk; ++i)
        nonce[nonce.size() - 2 - i] = static_cast<uint8_t>(chunk >> 8 * i);
    nonce.back() = is_last ? 1 : 0;
    return nonce;
}

Hash32 payload_key(const FileKey& key, ByteView nonce) {
    return derive_key(key, nonce, "payload");
}

}  // namespace

Encryption::Encryption(std::span<const Recipient> recipients) {
    CHECK(!recipients.empty(), "the file has a reader");
    FileKey file_key;
    crypto::random_bytes(file_key);
    std::array<uint8_t, nonce_bytes> nonce{};
    crypto::random_bytes(nonce);
    start_ = to_bytes(make_header(file_key, recipients));
    append(start_, nonce);
    key_ = payload_key(file_key, nonce);
    waiting_.reserve(chunk_bytes);
}

// A full chunk waits for the next byte: only the end of the file may be a shorter one, and only an
// empty file has an empty chunk.
void Encryption::add(ByteView plain, Bytes& out) {
    while (!plain.empty()) {
        if (waiting_.size() == chunk_bytes) end_chunk(false, out);
        const size_t size = std::min(plain.size(), chunk_bytes - waiting_.size());
        append(waiting_, plain.first(size));
        plain = plain.subspan(size);
    }
}

void Encryption::finish(Bytes& out) {
    end_chunk(true, out);
}

void Encryption::end_chunk(bool is_last, Bytes& out) {
    append(out, start_);
    start_.clear();
    seal(key_, nonce_of(chunks_++, is_last), waiting_, out);
    waiting_.clear();
}

Result<Decryption> Decryption::begin(ByteView beginning, uint64_t file_bytes,
                                     std::span<const Identity> identities) {
    const Header header = TRY(parse_header(beginning));
    const FileKey key = TRY(find_file_key(header, beginning, identities));
    if (beginning.size() < header.bytes + nonce_bytes || file_bytes < beginning.size())
        return fail(errc::damaged, "the file ends after its header");
    Decryption file;
    file.key_ = payload_key(key, beginning.subspan(header.bytes, nonce_bytes));
    file.start_ = header.bytes + nonce_bytes;
    file.payload_bytes_ = file_bytes - file.start_;
    file.chunks_ = (file.payload_bytes_ + sealed_bytes - 1) / sealed_bytes;
    const uint64_t last_bytes = file.payload_bytes_ - (file.chunks_ - 1) * sealed_bytes;
    if (file.chunks_ == 0 || last_bytes < tag_bytes ||
        (last_bytes == tag_bytes && file.chunks_ > 1))
        return fail(errc::damaged, "the file was cut");
    return file;
}

uint64_t Decryption::plain_bytes() const {
    return payload_bytes_ - chunks_ * tag_bytes;
}

Decryption::ChunkExtent Decryption::place_of(uint64_t chunk) const {
    CHECK(chunk < chunks_, "the file has this chunk");
    const uint64_t before = chunk * sealed_bytes;
    return {.offset = start_ + before,
            .bytes = std::min<uint64_t>(sealed_bytes, payload_bytes_ - before)};
}

Result<Bytes> Decryption::open(uint64_t chunk, ByteView sealed) const {
    auto plain = unseal(key_, nonce_of(chunk, chunk + 1 == chunks_), sealed);
    if (!plain) return fail(errc::damaged, "the file was changed or cut");
    return std::move(*plain);
}

Bytes encrypt(ByteView plain, std::span<const Recipient> recipients) {
    Bytes file;
    file.reserve(plain.size() + plain.size() / chunk_bytes * tag_bytes + 1024);
    Encryption encryption(recipients);
    encryption.add(plain, file);
    encryption.finish(file);
    return file;
}

Result<Bytes> decrypt(ByteView file, std::span<const Identity> identities) {
    const auto decryption = TRY(Decryption::begin(file, file.size(), identities));
    Bytes plain;
    plain.reserve(decryption.plain_bytes());
    for (uint64_t chunk = 0; chunk < decryption.chunks(); ++chunk) {
        const auto [offset, bytes] = decryption.place_of(chunk);
        append(plain, TRY(decryption.open(chunk, file.subspan(offset, bytes))));
    }
    return plain;
}

}  // namespace holdfast::age
