// The payload: a random nonce, then chunks, each with its number and whether it is the last. [age]
#include "age/file.h"

#include <algorithm>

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

// A header has exactly one valid form, so a parsed one is written as the same bytes. [age]

namespace {

constexpr std::string_view version = "age-encryption.org/v1\n";
constexpr std::string_view stanza_start = "-> ", mac_start = "---";
constexpr std::string_view x25519 = "X25519", passphrase = "scrypt";
constexpr size_t body_columns = 64;

std::unexpected<Error> damaged(std::string_view why) {
    return fail(errc::damaged, std::string(why));
}

/// Splits a text into lines. A line without an end is no line.
class Lines {
  public:
    explicit Lines(std::string_view text) : text_(text) {}
    std::optional<std::string_view> next() {
        const size_t end = text_.find('\n', at_);
        if (end == std::string_view::npos) return std::nullopt;
        const auto line = text_.substr(at_, end - at_);
        at_ = end + 1;
        return line;
    }
    [[nodiscard]] size_t at() const { return at_; }
    /// Why there is no next line.
    [[nodiscard]] std::unexpected<Error> ended() const {
        return damaged(text_.size() == header_bytes_max ? "the header is too long"
                                                        : "the file ends within its header");
    }

  private:
    std::string_view text_;
    size_t at_ = 0;
};

/// Null if one is empty, or has other characters than the visible ones of ASCII.
std::optional<std::vector<std::string>> split_arguments(std::string_view line) {
    std::vector<std::string> arguments;
    for (;;) {
        const size_t end = std::min(line.find(' '), line.size());
        const std::string_view one = line.substr(0, end);
        if (one.empty() || std::ranges::any_of(one, [](char c) { return c < '!' || c > '~'; }))
            return std::nullopt;
        arguments.emplace_back(one);
        if (end == line.size()) return arguments;
        line.remove_prefix(end + 1);
    }
}

Result<Stanza> parse_stanza(std::string_view first_line, Lines& lines) {
    auto arguments = split_arguments(first_line.substr(stanza_start.size()));
    if (!arguments) return damaged("a recipient has invalid arguments");
    Stanza stanza{.arguments = std::move(*arguments), .body = {}};
    for (;;) {
        const auto line = lines.next();
        if (!line) return lines.ended();
        const auto bytes = line->size() <= body_columns ? from_base64(*line) : std::nullopt;
        if (!bytes) return damaged("the key for a recipient is malformed");
        append(stanza.body, *bytes);
        // A full last line is followed by an empty one.
        if (line->size() < body_columns) return stanza;
    }
}

/// A nonce of zeros is safe: the key is used only once.
constexpr Nonce once{};

Hash32 wrapping_key(const Hash32& shared, const Hash32& share, const Recipient& recipient) {
    Bytes salt = to_bytes(share.view());
    append(salt, recipient.point.view());
    return derive_key(shared.view(), salt, "age-encryption.org/v1/X25519");
}

Stanza wrap(const FileKey& key, const Recipient& recipient) {
    Hash32 ephemeral;
    crypto::random_bytes(ephemeral.bytes);
    const Hash32 share = public_point(ephemeral);
    // parse_recipient has refused points without a shared secret.
    const Hash32 shared = shared_secret(ephemeral, recipient.point).value_or(Hash32{});
    Stanza stanza{.arguments = {std::string(x25519), to_base64(share.view())}, .body = {}};
    seal(wrapping_key(shared, share, recipient), once, key, stanza.body);
    return stanza;
}

/// Null: the stanza is for another recipient.
std::optional<FileKey> unwrap(const Hash32& share, ByteView body, const Identity& identity) {
    const auto shared = shared_secret(identity.secret, share);
    if (!shared) return std::nullopt;
    const auto opened = unseal(wrapping_key(*shared, share, identity.recipient()), once, body);
    if (!opened) return std::nullopt;
    FileKey key;
    std::ranges::copy(*opened, key.begin());
    return key;
}

Hash32 mac_of(const FileKey& key, ByteView text) {
    return hmac(derive_key(key, {}, "header").view(), text);
}

}  // namespace

Result<Header> parse_header(ByteView file) {
    const std::string_view text = text_of(file.first(std::min(file.size(), header_bytes_max)));
    if (!text.starts_with(version)) return damaged("this is not an age file of version 1");
    Header header;
    Lines lines(text);
    for (lines.next();;) {
        const auto line = lines.next();
        if (!line) return lines.ended();
        if (line->starts_with(stanza_start)) {
            header.stanzas.push_back(TRY(parse_stanza(*line, lines)));
            continue;
        }
        const bool is_end = line->starts_with(mac_start) && line->substr(3).starts_with(' ');
        const auto mac = is_end ? from_base64(line->substr(4)) : std::nullopt;
        const auto hash = mac ? Hash32::from(*mac) : std::nullopt;
        if (!hash || header.stanzas.empty()) return damaged("the header is malformed");
        header.mac = *hash;
        header.bytes = lines.at();
        return header;
    }
}

std::string write_stanzas(std::span<const Stanza> stanzas) {
    std::string text(version);
    for (const Stanza& stanza : stanzas) {
        text.append("->");
        for (const std::string& argument : stanza.arguments) text.append(" ").append(argument);
        const std::string body = to_base64(stanza.body);
        for (size_t at = 0; at <= body.size(); at += body_columns)
            text.append("\n").append(body, at, body_columns);
        text.append("\n");
    }
    return text.append(mac_start);
}

std::string make_header(const FileKey& key, std::span<const Recipient> recipients) {
    std::vector<Stanza> stanzas;
    for (const Recipient& recipient : recipients) stanzas.push_back(wrap(key, recipient));
    const std::string text = write_stanzas(stanzas);
    return text + " " + to_base64(mac_of(key, view_of(text)).view()) + "\n";
}

Result<FileKey> find_file_key(const Header& header, ByteView file,
                              std::span<const Identity> identities) {
    std::optional<FileKey> key;
    for (const Stanza& stanza : header.stanzas) {
        const std::string& kind = stanza.arguments.front();
        if (kind == passphrase && header.stanzas.size() > 1)
            return damaged("a passphrase and other recipients exclude each other");
        if (kind == passphrase)
            return fail(errc::wrong_identity, "it is encrypted with a passphrase: use age -d");
        if (kind != x25519) continue;
        const auto bytes =
            stanza.arguments.size() == 2 ? from_base64(stanza.arguments[1]) : std::nullopt;
        const auto share = bytes ? Hash32::from(*bytes) : std::nullopt;
        // The exact size, since a longer body could fit several keys at once. [age]
        if (!share || !shared_secret(*share, *share) ||
            stanza.body.size() != FileKey{}.size() + tag_bytes)
            return damaged("the key for a recipient is malformed");
        for (const Identity& identity : identities)
            if (!key) key = unwrap(*share, stanza.body, identity);
    }
    if (!key) return fail(errc::wrong_identity, "it is for other recipients");
    constexpr size_t mac_line_rest = 45;  // a space, 43 characters and the end of the line
    if (mac_of(*key, file.first(header.bytes - mac_line_rest)) != header.mac)
        return damaged("the header was changed");
    return *key;
}

}  // namespace holdfast::age
