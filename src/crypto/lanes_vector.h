// 64-bit numbers side by side, and the multiplication of 52 bits, which the compilers' own vectors
// lack. Everything in the files lanes_*.h is in an anonymous namespace and calls nothing of the
// standard library: the linker could merge such a function with that of another file, and so bring
// instructions to machines that lack them.
#pragma once

#include "crypto/lanes.h"

#if defined(__AVX512IFMA__) || defined(HOLDFAST_LANES_FMA)
#include <immintrin.h>
#endif

namespace holdfast::crypto {
namespace {

constexpr int limb_bits = 52;
constexpr uint64_t limb_mask = (uint64_t{1} << limb_bits) - 1;

/// The lanes in one register. If they are fewer than `lane_count`, the rest follows in turn.
#ifdef HOLDFAST_LANES_FMA
constexpr size_t width = HOLDFAST_LANES_FMA;
#else
constexpr size_t width = lane_count;
#endif

using Vector [[gnu::vector_size(width * sizeof(uint64_t))]] = uint64_t;

/// The same number in every lane.
[[gnu::always_inline]] inline Vector all(uint64_t number) {
    return Vector{} + number;
}

/// `first` is a multiple of `width`.
[[gnu::always_inline]] inline Vector load(const uint64_t (&lanes)[lane_count], size_t first) {
    return *reinterpret_cast<const Vector*>(lanes + first);
}
[[gnu::always_inline]] inline void store(uint64_t (&lanes)[lane_count], size_t first,
                                         Vector vector) {
    *reinterpret_cast<Vector*>(lanes + first) = vector;
}

/// All bits set where a lane is zero.
[[gnu::always_inline]] inline Vector is_zero(Vector vector) {
    return reinterpret_cast<Vector>(vector == Vector{});
}
/// `mask` has all bits of a lane, or none.
[[gnu::always_inline]] inline Vector select(Vector mask, Vector yes, Vector no) {
    return (mask & yes) | (~mask & no);
}

#if defined(__AVX512IFMA__) && !defined(HOLDFAST_LANES_FMA)

/// sum + the low 52 bits of a * b. Only the low 52 bits of a and b count.
[[gnu::always_inline]] inline Vector add_low(Vector sum, Vector a, Vector b) {
    return reinterpret_cast<Vector>(_mm512_madd52lo_epu64(reinterpret_cast<__m512i>(sum),
                                                          reinterpret_cast<__m512i>(a),
                                                          reinterpret_cast<__m512i>(b)));
}
/// sum + the 52 bits above those.
[[gnu::always_inline]] inline Vector add_high(Vector sum, Vector a, Vector b) {
    return reinterpret_cast<Vector>(_mm512_madd52hi_epu64(reinterpret_cast<__m512i>(sum),
                                                          reinterpret_cast<__m512i>(a),
                                                          reinterpret_cast<__m512i>(b)));
}

#elif defined(HOLDFAST_LANES_FMA)

// A fused multiply-add computes all 104 bits of a product, and rounds once. Next to 2^104, doubles
// are 2^52 apart: so a * b + 2^104, rounded toward zero, has the high half in its mantissa. The
// difference to the product is the low half, and needs no rounding. [Emmart 2018]
// lanes_rounding.h sets the rounding. The compiler computes what both halves share only once.
constexpr uint64_t bits_of_2_52 = 0x4330000000000000, bits_of_2_104 = 0x4670000000000000;

using Doubles [[gnu::vector_size(sizeof(Vector))]] = double;

#if HOLDFAST_LANES_FMA == 8
[[gnu::always_inline]] inline Doubles fused(Doubles a, Doubles b, Doubles sum) {
    return _mm512_fmadd_pd(a, b, sum);
}
[[gnu::always_inline]] inline Vector product_32(Vector a, Vector b) {
    return reinterpret_cast<Vector>(
        _mm512_maskz_mul_epu32(0xff, reinterpret_cast<__m512i>(a), reinterpret_cast<__m512i>(b)));
}
#else
[[gnu::always_inline]] inline Doubles fused(Doubles a, Doubles b, Doubles sum) {
    return _mm256_fmadd_pd(a, b, sum);
}
[[gnu::always_inline]] inline Vector product_32(Vector a, Vector b) {
    return reinterpret_cast<Vector>(
        _mm256_mul_epu32(reinterpret_cast<__m256i>(a), reinterpret_cast<__m256i>(b)));
}
#endif

[[gnu::always_inline]] inline Doubles as_double(Vector limb) {
    return reinterpret_cast<Doubles>((limb & limb_mask) | bits_of_2_52) - 0x1p52;
}
[[gnu::always_inline]] inline Doubles high_above_2_104(Vector a, Vector b) {
    return fused(as_double(a), as_double(b), reinterpret_cast<Doubles>(all(bits_of_2_104)));
}
[[gnu::always_inline]] inline Vector add_low(Vector sum, Vector a, Vector b) {
    const Doubles rest = (0x1p104 + 0x1p52) - high_above_2_104(a, b);
    const Doubles low_above_2_52 = fused(as_double(a), as_double(b), rest);
    return sum + reinterpret_cast<Vector>(low_above_2_52) - bits_of_2_52;
}
[[gnu::always_inline]] inline Vector add_high(Vector sum, Vector a, Vector b) {
    return sum + reinterpret_cast<Vector>(high_above_2_104(a, b)) - bits_of_2_104;
}

#else

__extension__ using Wide52 = unsigned __int128;

inline Vector add_low(Vector sum, Vector a, Vector b) {
    for (size_t i = 0; i < width; ++i)
        sum[i] += (a[i] & limb_mask) * (b[i] & limb_mask) & limb_mask;
    return sum;
}
inline Vector add_high(Vector sum, Vector a, Vector b) {
    for (size_t i = 0; i < width; ++i)
        sum[i] += static_cast<uint64_t>(Wide52{a[i] & limb_mask} * (b[i] & limb_mask) >> limb_bits);
    return sum;
}

#endif

/// from[at[i]] in lane i. Single loads are faster than AVX2's own instruction.
[[gnu::always_inline]] inline Vector gather(const uint64_t* from, Vector at) {
#if defined(__AVX512IFMA__) && !defined(HOLDFAST_LANES_FMA)
    return reinterpret_cast<Vector>(_mm512_mask_i64gather_epi64(
        __m512i{}, 0xff, reinterpret_cast<__m512i>(at), from, sizeof *from));
#else
    Vector found{};
    for (size_t i = 0; i < width; ++i) found[i] = from[at[i]];
    return found;
#endif
}

/// sum + a * factor, if a is below 2^32, and the product below 2^52.
template <uint64_t factor>
[[gnu::always_inline]] inline Vector add_small(Vector sum, Vector a) {
#ifdef HOLDFAST_LANES_FMA
    static_assert(factor >> 32 == 1);
    return sum + (a << 32) + product_32(a, all(factor));
#else
    return add_low(sum, a, all(factor));
#endif
}

}  // namespace
}  // namespace holdfast::crypto
