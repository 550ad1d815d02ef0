// Uses lanes if the processor has them and the list is long enough, otherwise single calls.
#include "crypto/batch.h"

#ifdef __x86_64__
#include <xmmintrin.h>
#endif

#include "base/check.h"
#include "crypto/hash.h"
#include "crypto/in_lanes.h"
#include "crypto/signature_cache.h"

namespace holdfast::crypto {
namespace {

#ifdef __x86_64__
/// Some emulators, such as Valgrind, always round to the nearest. The lanes would then recover
/// wrong senders.
[[gnu::target("fma")]] bool obeys_rounding() {
    // Volatile, so that the product is computed between the two changes.
    const volatile double three_quarters = 0.75;
    const unsigned before = _mm_getcsr();
    _mm_setcsr(_MM_MASK_MASK | _MM_ROUND_TOWARD_ZERO);
    const volatile double sum = __builtin_fma(three_quarters, 0x1p52, 0x1p104);
    _mm_setcsr(before);
    return sum == 0x1p104;
}
#endif

Result<Address> recover_address(const SignedDigest& item) {
    const auto key = recover(item.digest, item.signature);
    if (!key) return std::unexpected(key.error());
    return address_of(*key);
}

}  // namespace

bool can_run(const Lanes& lanes) {
#ifdef __x86_64__
    // These also check that the operating system supports the registers.
    __builtin_cpu_init();
    const bool has_avx512 = __builtin_cpu_supports("avx512f") != 0 &&
                            __builtin_cpu_supports("avx512dq") != 0 &&
                            __builtin_cpu_supports("avx512vl") != 0;
    if (&lanes == &ifma_lanes) return has_avx512 && __builtin_cpu_supports("avx512ifma") != 0;
    if (&lanes == &fma_lanes || (&lanes == &wide_fma_lanes && has_avx512))
        return __builtin_cpu_supports("avx2") != 0 && __builtin_cpu_supports("fma") != 0 &&
               obeys_rounding();
#endif
    return &lanes == &plain_lanes;
}

const Lanes* fast_lanes(size_t length) {
    const auto if_it_runs = [](const Lanes& lanes) { return can_run(lanes) ? &lanes : nullptr; };
    static const std::array fastest_first{if_it_runs(ifma_lanes), if_it_runs(wide_fma_lanes),
                                          if_it_runs(fma_lanes)};
    for (const Lanes* lanes : fastest_first)
        if (lanes != nullptr && length >= lanes->length_min) return lanes;
    return nullptr;
}

std::vector<Result<Address>> recover_addresses(std::span<const SignedDigest> items) {
    const Lanes* const lanes = fast_lanes(items.size());
    std::vector<std::optional<Address>> found(items.size());
    // A cached result is faster still.
    if (lanes != nullptr && !verdicts::has_signature_cache())
        found = recover_in_lanes(*lanes, items);
    std::vector<Result<Address>> addresses;
    addresses.reserve(items.size());
    for (size_t i = 0; i < items.size(); ++i)
        addresses.push_back(found[i] ? *found[i] : recover_address(items[i]));
    return addresses;
}

void keccak256_each(std::span<const ByteView> messages, std::span<Hash32> hashes) {
    CHECK(messages.size() == hashes.size(), "a place for each hash");
    if (const Lanes* const lanes = fast_lanes(messages.size()))
        return keccak256_in_lanes(*lanes, messages, hashes);
    for (size_t i = 0; i < messages.size(); ++i) hashes[i] = keccak256(messages[i]);
}

}  // namespace holdfast::crypto
