// The lanes with AVX2 and fused multiply-adds: CMakeLists.txt has the flags. On other
// architectures, this is the plain code again, and `fast_lanes` never returns it.
#include "crypto/lanes_keccak.h"
#include "crypto/lanes_recover.h"

namespace holdfast::crypto {
namespace {

void recover_rounding_down(const SignatureLanes* signatures, KeyLanes* keys, size_t count,
                           const GeneratorTable& generator) {
    // Through a pointer that the compiler cannot follow: it would move products across the changes.
    volatile auto recover = recover_lanes;
#ifdef HOLDFAST_LANES_FMA
    const unsigned before = _mm_getcsr();
    _mm_setcsr(_MM_MASK_MASK | _MM_ROUND_TOWARD_ZERO);
#endif
    recover(signatures, keys, count, generator);
#ifdef HOLDFAST_LANES_FMA
    _mm_setcsr(before);
#endif
}

}  // namespace

constinit const Lanes fma_lanes{
    .recover = recover_rounding_down, .permute = permute_lanes, .length_min = 3};

}  // namespace holdfast::crypto
