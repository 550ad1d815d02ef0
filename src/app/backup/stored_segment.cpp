// The checksum comes last, so a file that was cut off fails it too.
#include "app/backup/stored_segment.h"

#include "age/file.h"
#include "base/codec.h"
#include "crypto/hash.h"
#include "node/backup/segment.h"
#include "storage/objects.h"

namespace holdfast::app {
namespace {

constexpr std::string_view stored_segment_magic = "holdfast tail 1\n";

void label_fields(auto& codec, Like<SegmentLabel> auto& it) {
    codec.bytes(it.tail, node::tail_name_bytes_max);
    codec(it.number, it.reach.recoveries, it.reach.newest, it.reach.certified, it.instance,
          it.time_ms, it.tail_bytes, it.is_encrypted);
}

}  // namespace

Hash32 tag_of_instance(const Hash32& instance) {
    ByteWriter out;
    out.text("holdfast/backup-instance");
    out(instance);
    return crypto::sha256(out.take());
}

Bytes encode_stored_segment(const SegmentLabel& label, ByteView content) {
    ByteWriter out;
    out.raw(view_of(stored_segment_magic));
    label_fields(out, label);
    out.bytes(content);
    Bytes bytes = out.take();
    const Hash32 checksum = crypto::sha256(bytes);
    append(bytes, checksum.view());
    return bytes;
}

Result<StoredSegment> decode_stored_segment(ByteView bytes) {
    const ByteView body = bytes.first(bytes.size() - std::min(bytes.size(), Hash32::size_bytes));
    const Hash32 checksum = crypto::sha256(body);
    if (!equal(checksum.view(), bytes.subspan(body.size())))
        return fail(node::errc::segment_damaged, "it was changed or cut off");
    ByteReader in(body);
    const bool is_known = text_of(in.raw(stored_segment_magic.size())) == stored_segment_magic;
    StoredSegment segment;
    label_fields(in, segment.label);
    in.bytes(segment.content, storage::object_bytes_max);
    if (is_known && in.finish()) return segment;
    return fail(node::errc::segment_too_new, "it has a format that this program does not know");
}

Result<Bytes> open_stored_segment(StoredSegment segment, const age::Identities& identities) {
    if (!segment.label.is_encrypted) return std::move(segment.content);
    auto content = age::decrypt(segment.content, identities);
    if (!content && content.error().code == age::errc::damaged)
        content.error().code = node::errc::segment_damaged;
    return content;
}

bool is_bad_segment(const Error& error) {
    return error.code == node::errc::segment_missing || error.code == node::errc::segment_damaged ||
           error.code == node::errc::segment_foreign || error.code == node::errc::segment_too_new;
}

}  // namespace holdfast::app
