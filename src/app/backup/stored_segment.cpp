// The checksum comes last, so a file that was cut off fails it too.
#include "app/backup/stored_segment.h"

#include "age/file.h"
#include "base/codec.h"
#include "crypto/hash.h"
#include "storage/objects.h"

namespace holdfast::app {
namespace {

constexpr std::string_view stored_segment_magic = "holdfast tail 1\n";

void stored_segment_fields(auto& codec, Like<StoredSegment> auto& it) {
    auto& label = it.label;
    codec(label.owner, label.number, label.upto, label.time_ms, label.tail_bytes,
          label.content_hash, label.is_encrypted);
    codec.bytes(label.note, segment_note_bytes_max);
    codec.bytes(it.content, storage::object_bytes_max);
}

}  // namespace

Bytes encode_stored_segment(const StoredSegment& segment) {
    ByteWriter out;
    out.raw(view_of(stored_segment_magic));
    stored_segment_fields(out, segment);
    Bytes bytes = out.take();
    const Hash32 checksum = crypto::sha256(bytes);
    append(bytes, checksum.view());
    return bytes;
}

Result<StoredSegment> decode_stored_segment(ByteView bytes) {
    const ByteView body = bytes.first(bytes.size() - std::min(bytes.size(), Hash32::size_bytes));
    if (!equal(crypto::sha256(body).view(), bytes.subspan(body.size())))
        return fail(errc::segment_damaged, "it was changed or cut off");
    ByteReader in(body);
    const bool is_known = text_of(in.raw(stored_segment_magic.size())) == stored_segment_magic;
    StoredSegment segment;
    stored_segment_fields(in, segment);
    if (is_known && in.finish()) return segment;
    return fail(errc::segment_damaged, "it has a format that this program does not know");
}

Result<Bytes> open_stored_segment(StoredSegment segment, const age::Identities& identities) {
    if (!segment.label.is_encrypted) return std::move(segment.content);
    auto content = age::decrypt(segment.content, identities);
    if (!content && content.error().code == age::errc::damaged)
        content.error().code = errc::segment_damaged;
    return content;
}

}  // namespace holdfast::app
