// A segment is its version, its fields, the signer's key and the signature. Every version keeps the
// first and the last two, so that damage is never taken for a newer format.
#include "node/backup/segment.h"

#include "crypto/hash.h"
#include "node/shared/sync_block.h"

namespace holdfast::node {
namespace {

constexpr uint32_t segment_version = 1;

/// The hash covers genesis, so the signature need not name it again.
Bytes segment_signing_bytes(ByteView signed_part) {
    return crypto::signing_bytes("segment", {}, 0, crypto::sha256(signed_part).view());
}

bool has_no_gap(const std::vector<SyncBlock>& blocks) {
    const auto is_gap = [](const SyncBlock& one, const SyncBlock& next) {
        return next.header.number.value - one.header.number.value != 1;
    };
    return std::ranges::adjacent_find(blocks, is_gap) == blocks.end();
}

}  // namespace

void fields(auto& codec, Like<Segment> auto& it) {
    codec(it.tail, it.number, it.predecessor, it.instance);
    codec.list(it.certificates, segment_items_max);
    codec.list(it.blocks, segment_items_max);
    codec(it.recovery);
    codec.expect([&] {
        return it.number > 0 && is_ascending(it.certificates, &chain::Certificate::height) &&
               has_no_gap(it.blocks);
    });
}

Bytes encode_segment(const Segment& segment, const crypto::NodeKey& key) {
    ByteWriter out;
    out(segment_version, segment, key.public_key());
    Bytes bytes = out.take();
    append(bytes, key.sign(segment_signing_bytes(bytes)).view());
    return bytes;
}

Result<SignedSegment> decode_segment(ByteView encoded) {
    constexpr size_t signature_bytes = crypto::NodeSignature::size_bytes;
    constexpr size_t end_bytes = crypto::NodePublicKey::size_bytes + signature_bytes;
    if (encoded.size() < sizeof(segment_version) + end_bytes || encoded.size() > segment_bytes_max)
        return fail(errc::segment_damaged, fmt::format("it has {} bytes", encoded.size()));
    SignedSegment result;
    crypto::NodeSignature signature;
    ByteReader(encoded.last(end_bytes))(result.signer, signature);
    const ByteView signed_part = encoded.first(encoded.size() - signature_bytes);
    if (!crypto::verify(result.signer, segment_signing_bytes(signed_part), signature))
        return fail(errc::segment_damaged, "its signature does not match its bytes");
    ByteReader in(encoded.first(encoded.size() - end_bytes));
    if (const uint32_t version = in.u32(); version != segment_version)
        return fail(errc::segment_too_new,
                    fmt::format("it has format {}, and this program knows format {}", version,
                                segment_version));
    in(result.segment);
    if (const Status whole = in.finish(); !whole)
        return fail(errc::segment_damaged, describe(whole.error()));
    return result;
}

Hash32 segment_hash(ByteView encoded) {
    return crypto::sha256(encoded);
}

}  // namespace holdfast::node
