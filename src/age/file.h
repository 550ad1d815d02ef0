// Files in the format of the `age` program, which any implementation reads: a header with the key
// for each recipient, then chunks of 64 KiB. Each chunk is authenticated with its place, so a file
// can be written and read as a stream, or read at any place. CMS and OpenPGP authenticate a file
// only at its end, or in forms that few programs read.
#pragma once

#include <array>
#include <span>
#include <string>
#include <vector>

#include "age/keys.h"
#include "base/result.h"

namespace holdfast::age {

namespace errc {
inline constexpr Errc damaged{"age.damaged"};  ///< not an age file, or one that was changed or cut
inline constexpr Errc wrong_identity{"age.wrong_identity"};  ///< it is for other recipients
}  // namespace errc

/// Headers of hundreds of recipients are smaller. A longer one is refused.
inline constexpr size_t header_bytes_max = 1 << 16;

using FileKey = std::array<uint8_t, 16>;

struct Stanza {
    std::vector<std::string> arguments;  ///< the first one is the kind of recipient
    Bytes body;
    bool operator==(const Stanza&) const = default;
};

/// The text at the start of an age file. Each stanza has the file's key for one recipient.
struct Header {
    std::vector<Stanza> stanzas;
    Hash32 mac;        ///< of all before it, with a key that follows from the file's key
    size_t bytes = 0;  ///< the payload follows
};

/// `file`: its first header_bytes_max bytes, or all of it if it is shorter. Errors: errc::damaged.
Result<Header> parse_header(ByteView file);
/// Without the MAC, which covers this text.
std::string write_stanzas(std::span<const Stanza> stanzas);

/// A whole header, which has the key for each recipient.
std::string make_header(const FileKey& key, std::span<const Recipient> recipients);
/// `file` as above. Errors: errc::damaged, errc::wrong_identity.
Result<FileKey> find_file_key(const Header& header, ByteView file,
                              std::span<const Identity> identities);

inline constexpr size_t chunk_bytes = 1 << 16;

/// Encrypts a stream. Each call appends to `out` what the file has next.
class Encryption {
  public:
    /// At least one recipient.
    explicit Encryption(std::span<const Recipient> recipients);
    void add(ByteView plain, Bytes& out);
    /// Call it once, after all bytes.
    void finish(Bytes& out);

  private:
    void end_chunk(bool is_last, Bytes& out);

    Bytes start_;  ///< what precedes the first chunk, until it is written
    Hash32 key_;
    uint64_t chunks_ = 0;
    Bytes waiting_;
};

/// Decrypts any part of a file. The caller reads the encrypted bytes.
class Decryption {
  public:
    struct ChunkExtent {
        uint64_t offset = 0;  ///< in the file
        size_t bytes = 0;
    };
    /// `beginning`: see parse_header. Errors: errc::damaged, errc::wrong_identity.
    static Result<Decryption> begin(ByteView beginning, uint64_t file_bytes,
                                    std::span<const Identity> identities);

    /// The size of the decrypted bytes. A file that was cut has another last chunk: decrypt the
    /// last one before you rely on this.
    [[nodiscard]] uint64_t plain_bytes() const;
    [[nodiscard]] uint64_t chunks() const { return chunks_; }
    /// Where a chunk of the file is. It has chunk_bytes of the decrypted bytes, or less at the end.
    [[nodiscard]] ChunkExtent place_of(uint64_t chunk) const;
    /// Errors: errc::damaged.
    [[nodiscard]] Result<Bytes> open(uint64_t chunk, ByteView sealed) const;

  private:
    Decryption() = default;
    Hash32 key_;
    uint64_t start_ = 0, payload_bytes_ = 0, chunks_ = 0;
};

Bytes encrypt(ByteView plain, std::span<const Recipient> recipients);
/// Errors: errc::damaged, errc::wrong_identity.
Result<Bytes> decrypt(ByteView file, std::span<const Identity> identities);

}  // namespace holdfast::age
