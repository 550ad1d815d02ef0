// Segments as a continuous backup's place has them: what decodes encodes to the same bytes, and
// nothing takes more memory than its length allows. The checksum is added here, since anyone who
// can write to the place can compute it.
#include "app/backup/stored_segment.h"
#include "base/check.h"
#include "crypto/hash.h"
#include "memory_bound.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    using namespace holdfast;  // NOLINT(google-build-using-namespace)
    const ByteView input(data, size);
    (void)fuzz::bounded(input, app::decode_stored_segment);

    Bytes stored = to_bytes(input);
    append(stored, crypto::sha256(input).view());
    if (const auto found = fuzz::bounded(stored, app::decode_stored_segment))
        CHECK(app::encode_stored_segment(found->label, found->content) == stored,
              "a stored segment has one encoding");
    return 0;
}
