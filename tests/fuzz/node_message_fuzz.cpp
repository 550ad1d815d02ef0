// What nodes send to each other beside their engines: what decodes encodes to the same bytes, and
// nothing takes more memory than its length allows.
#include "base/check.h"
#include "memory_bound.h"
#include "node/shared/messages.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    using namespace holdfast;  // NOLINT(google-build-using-namespace)
    const ByteView input(data, size);
    const auto message = fuzz::bounded(input, node::decode_message);
    if (!message) return 0;
    CHECK(equal(*node::encode_message(*message), input), "a message has two encodings");
    CHECK(input.front() == message->index(), "a message is of the kind that it names");
    (void)node::can_be_missed(input);
    return 0;
}
