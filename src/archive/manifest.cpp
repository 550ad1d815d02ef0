// One encoding for each manifest, since its hash is its name.
#include "archive/manifest.h"

#include "crypto/hash.h"

namespace holdfast::archive {
namespace {

/// A later format of ranges must have another.
constexpr std::string_view format = "holdfast/range/1";

}  // namespace

Bytes encode(const Manifest& manifest) {
    ByteWriter out(manifest_bytes_max);
    out.raw(view_of(format));
    out.u64(manifest.number);
    out.ordinal(manifest.from);
    out.ordinal(manifest.upto);
    out.u64(manifest.bytes);
    out.u8(static_cast<uint8_t>(manifest.needed));
    out.u8(static_cast<uint8_t>(manifest.pieces.size()));
    for (const Hash32& piece : manifest.pieces) out.fixed(piece);
    return out.take();
}

std::optional<Manifest> decode_manifest(ByteView bytes) {
    ByteReader in(bytes);
    if (text_of(in.raw(format.size())) != format) return std::nullopt;
    Manifest manifest{.number = in.u64()};
    manifest.from = in.ordinal<Height>();
    manifest.upto = in.ordinal<Height>();
    manifest.bytes = in.u64();
    manifest.needed = in.u8();
    const size_t pieces = in.u8();
    for (size_t i = 0; i < pieces && !in.failed(); ++i)
        manifest.pieces.push_back(in.fixed<Hash32>());
    const bool is_possible = manifest.needed >= 2 && manifest.needed <= needed_max &&
                             pieces >= manifest.needed && pieces <= pieces_max;
    if (!in.finish() || !is_possible) return std::nullopt;
    return manifest;
}

Hash32 name_of(const Manifest& manifest) {
    return crypto::sha256(encode(manifest));
}

}  // namespace holdfast::archive
