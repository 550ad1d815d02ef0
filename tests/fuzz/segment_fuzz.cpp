// Segments and cursors of continuous backups: what decodes encodes to the same bytes, and nothing
// takes more memory than its length allows. The input is signed here, since anyone who can write to
// a backup's place can sign with a key of their own.
#include "base/check.h"
#include "crypto/hash.h"
#include "memory_bound.h"
#include "node/backup/tail_writer.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    using namespace holdfast;  // NOLINT(google-build-using-namespace)
    static const crypto::NodeKey key(crypto::NodeSeed{});
    const ByteView input(data, size);
    (void)fuzz::bounded(input, node::decode_segment);

    Bytes segment = to_bytes(input);
    append(segment, key.public_key().view());
    const Bytes to_sign = crypto::signing_bytes("segment", {}, 0, crypto::sha256(segment).view());
    append(segment, key.sign(to_sign).view());
    if (const auto found = fuzz::bounded(segment, node::decode_segment))
        CHECK(node::encode_segment(found->segment, key) == segment, "a segment has one encoding");

    Bytes cursor = to_bytes(input);
    append(cursor, crypto::sha256(input).view());
    if (const auto found = fuzz::bounded(cursor, node::decode_cursor))
        CHECK(node::encode_cursor(*found) == cursor, "a cursor has one encoding");
    return 0;
}
