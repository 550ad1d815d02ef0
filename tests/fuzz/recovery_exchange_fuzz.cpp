// What the participants of a recovery send each other, and the record on a participant's disk. The
// first byte chooses the decoder.
#include <array>

#include "base/check.h"
#include "crypto/hash.h"
#include "memory_bound.h"
#include "node/recover/report.h"

namespace holdfast::fuzz {
namespace {

/// A peer's plan is shown to the operator, and compared with this member's blocks.
void use(const std::optional<node::SharedPlan>& plan) {
    if (!plan) return;
    const chain::Recovery& recovery = plan->recovery;
    (void)recovery.text();
    for (Height height = recovery.certified.next(); height <= recovery.height; ++height)
        CHECK(recovery.block_at(height), "a plan names each block after the certified one");
}

void read_message(ByteView input) {
    const auto message = bounded(input, node::decode_exchange_message);
    if (!message) return;
    const Buffer again = node::encode_exchange_message(*message);
    CHECK(equal(ByteView(*again).last(input.size()), input), "a message has one encoding");
    if (const auto* report = std::get_if<node::Report>(&*message)) use(report->stored);
}

void read_executed_blocks(ByteView input) {
    if (const auto blocks = bounded(input, node::decode_blocks))
        CHECK(equal(node::encode_blocks(*blocks), input), "blocks have one encoding");
}

void read_journals(ByteView input) {
    if (const auto journals = bounded(input, node::decode_journals))
        CHECK(equal(node::encode_journals(*journals), input), "journals have one encoding");
}

/// The checksum is added here, since no fuzzer would find it.
void read_record(ByteView input) {
    (void)bounded(input, node::decode_recovery_record);
    Bytes file = to_bytes(crypto::sha256(input).view());
    file.insert(file.end(), input.begin(), input.end());
    const auto record = bounded(file, node::decode_recovery_record);
    if (!record) return;
    CHECK(equal(node::encode(*record), file), "a record has one encoding");
    use(record->plan);
}

constexpr std::array readers = {read_message, read_executed_blocks, read_journals, read_record};

}  // namespace
}  // namespace holdfast::fuzz

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    using holdfast::fuzz::readers;
    if (size > 0 && data[0] < readers.size()) readers[data[0]]({data + 1, size - 1});
    return 0;
}
