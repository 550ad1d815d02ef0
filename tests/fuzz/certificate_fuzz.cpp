// Certificates, attestations and member sets: what decodes encodes to the same bytes.
#include <cstdint>

#include "base/check.h"
#include "chain/members/certificate.h"

namespace {

namespace chain = holdfast::chain;

template <class T>
void round_trip(holdfast::ByteView input) {
    const auto value = holdfast::decoded<T>(input);
    if (value) CHECK(holdfast::equal(holdfast::encoded(*value), input), "one encoding per value");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size);
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
    const holdfast::ByteView input(data, size);
    round_trip<chain::Certificate>(input);
    round_trip<chain::Attestation>(input);
    round_trip<chain::MemberSet>(input);
    return 0;
}
