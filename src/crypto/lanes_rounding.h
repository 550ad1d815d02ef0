// Products by doubles are exact only if the processor rounds toward zero (lanes_vector.h).
#pragma once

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
}  // namespace holdfast::crypto
