// Eight numbers modulo p = 2^256 - 2^32 - 977, the field of secp256k1, in five limbs of 52 bits.
// The type says how large limbs may be, so the compiler checks every bound.
#pragma once

#include "crypto/lanes_vector.h"

namespace holdfast::crypto {
namespace {

constexpr int top_bits = 48;  // of the last limb: 256 less four times 52
constexpr uint64_t top_mask = (uint64_t{1} << top_bits) - 1;
constexpr uint64_t fold_256 = 0x1000003d1;  // 2^256 modulo p
constexpr uint64_t fold_260 = fold_256 << 4;
constexpr uint64_t p_limbs[5] = {0xffffefffffc2f, limb_mask, limb_mask, limb_mask, top_mask};

/// Only for multiplication: of the first four limbs only the low 52 bits count, as the others were
/// added to the next limb already. The last is below 2^48 + 2^12.
struct Factor {
    Vector limb[5];
};

/// Limbs below 2^52, the last below 2^48 + 2^12.
struct Element : Factor {};

/// Limbs below size * 2^52, the last as well.
template <int size>
struct Sum {
    static_assert(size <= 1 << 10, "what `reduce` carries stays below 2^12");
    Vector limb[5];
};

/// Ten limbs below size * 2^52. The whole is below 2^520, so the last has at most 52 bits.
template <int size>
struct Product {
    static_assert(size < 1 << 10, "so that folded it is a sum");
    Vector limb[10];
};

template <int a, int b>
[[gnu::always_inline]] inline Sum<a + b> operator+(const Sum<a>& x, const Sum<b>& y) {
    Sum<a + b> sum;
    for (int i = 0; i < 5; ++i) sum.limb[i] = x.limb[i] + y.limb[i];
    return sum;
}
template <int a>
[[gnu::always_inline]] inline Sum<a + 1> operator+(const Sum<a>& x, const Element& y) {
    Sum<a + 1> sum;
    for (int i = 0; i < 5; ++i) sum.limb[i] = x.limb[i] + y.limb[i];
    return sum;
}
template <int factor, int a>
[[gnu::always_inline]] inline Sum<factor * a> times(const Sum<a>& x) {
    Sum<factor * a> sum;
    for (int i = 0; i < 5; ++i) sum.limb[i] = x.limb[i] * factor;
    return sum;
}

/// 2p - x: each limb of 2p is above that of x, since 2 * (2^48 - 1) > 2^48 + 2^12.
[[gnu::always_inline]] inline Sum<2> negative(const Element& x) {
    Sum<2> sum;
    for (int i = 0; i < 5; ++i) sum.limb[i] = 2 * p_limbs[i] - x.limb[i];
    return sum;
}
/// 32 size * p - x, since 32 * (2^48 - 1) > 2^52.
template <int size>
[[gnu::always_inline]] inline Sum<32 * size> negative(const Sum<size>& x) {
    Sum<32 * size> sum;
    for (int i = 0; i < 5; ++i) sum.limb[i] = 32 * size * p_limbs[i] - x.limb[i];
    return sum;
}

/// At most nine halves of products are added up in a limb.
[[gnu::always_inline]] inline Product<9> operator*(const Factor& x, const Factor& y) {
    Vector low[10]{}, high[10]{};  // apart, so that fewer additions wait for each other
    for (int i = 0; i < 5; ++i)
        for (int j = 0; j < 5; ++j) {
            low[i + j] = add_low(low[i + j], x.limb[i], y.limb[j]);
            high[i + j + 1] = add_high(high[i + j + 1], x.limb[i], y.limb[j]);
        }
    Product<9> product;
    for (int i = 0; i < 10; ++i) product.limb[i] = low[i] + high[i];
    return product;
}

/// The same as x * x, but products that occur twice are computed once.
[[gnu::always_inline]] inline Product<9> square(const Factor& x) {
    Vector low[10]{}, high[10]{};
    for (int i = 0; i < 5; ++i)
        for (int j = i + 1; j < 5; ++j) {
            low[i + j] = add_low(low[i + j], x.limb[i], x.limb[j]);
            high[i + j + 1] = add_high(high[i + j + 1], x.limb[i], x.limb[j]);
        }
    Product<9> product;
    for (int i = 0; i < 10; ++i) product.limb[i] = 2 * (low[i] + high[i]);
    for (int i = 0; i < 5; ++i) {
        product.limb[2 * i] = add_low(product.limb[2 * i], x.limb[i], x.limb[i]);
        product.limb[2 * i + 1] = add_high(product.limb[2 * i + 1], x.limb[i], x.limb[i]);
    }
    return product;
}

/// x - factor * y + 2^262 p. That multiple of p has 2^59 in each limb, borrowed from the next, so
/// none becomes negative: the last of y is below 2^45, that of 2^262 p about 2^50.
template <int factor, int a, int b>
[[gnu::always_inline]] inline Product<a + 133> minus(const Product<a>& x, const Product<b>& y) {
    static_assert(factor * b < 1 << 7 && factor <= 8);
    constexpr uint64_t lent = uint64_t{1} << 59;
    constexpr uint64_t borrowed = lent >> limb_bits;
    Product<a + 133> product;
    for (int i = 0; i < 10; ++i) {
        const uint64_t multiple =
            (i < 5 ? 0 : 4 * p_limbs[i % 5]) + (i < 9 ? lent : 0) - (i > 0 ? borrowed : 0);
        product.limb[i] = x.limb[i] + (multiple - factor * y.limb[i]);
    }
    return product;
}

/// Adds the upper five limbs to the lower ones, as 2^260 = fold_260 modulo p. Each lower one gets
/// at most three halves of products.
template <int size>
[[gnu::always_inline]] inline Sum<size + 3> fold(Product<size> product) {
    Vector* const limb = product.limb;
    for (int i = 5; i < 9; ++i) limb[i + 1] += limb[i] >> limb_bits;
    const Vector fold = all(fold_260);
    Sum<size + 3> sum;
    sum.limb[0] = add_low(limb[0], limb[5], fold);
    for (int i = 1; i < 5; ++i)
        sum.limb[i] = add_low(add_high(limb[i], limb[i + 4], fold), limb[i + 5], fold);
    const Vector above = add_high(Vector{}, limb[9], fold);
    sum.limb[0] = add_low(sum.limb[0], above, fold);
    sum.limb[1] = add_high(sum.limb[1], above, fold);
    return sum;
}

/// Folds what is above 2^256 (below 2^14 * fold_256), and carries each limb's excess to the next
/// one: below 2^11, so that the last one fits `Factor`.
template <int size>
[[gnu::always_inline]] inline Factor factor(const Sum<size>& sum) {
    Factor x;
    for (int i = 0; i < 5; ++i) x.limb[i] = sum.limb[i];
    x.limb[0] = add_small<fold_256>(x.limb[0], x.limb[4] >> top_bits);
    x.limb[4] &= top_mask;
    for (int i = 0; i < 4; ++i) x.limb[i + 1] += x.limb[i] >> limb_bits;
    return x;
}
/// The same, and clears the bits that only a multiplication ignores.
template <int size>
[[gnu::always_inline]] inline Element reduce(const Sum<size>& sum) {
    // Limb by limb: gcc would copy a whole one in halves of registers, which stalls the next load.
    const Factor x = factor(sum);
    return {{{x.limb[0] & limb_mask, x.limb[1] & limb_mask, x.limb[2] & limb_mask,
              x.limb[3] & limb_mask, x.limb[4]}}};
}
template <int size>
[[gnu::always_inline]] inline Element reduce(const Product<size>& product) {
    return reduce(fold(product));
}
template <int size>
[[gnu::always_inline]] inline Factor factor(const Product<size>& product) {
    return factor(fold(product));
}

inline Element number(uint64_t small) {
    return {{{all(small)}}};
}
inline Element select(Vector mask, const Element& yes, const Element& no) {
    Element x;
    for (int i = 0; i < 5; ++i) x.limb[i] = select(mask, yes.limb[i], no.limb[i]);
    return x;
}

/// The representative below p. Reduced again, a number is below 2^256, and it is not below p if
/// adding fold_256 = 2^256 - p reaches 2^256.
inline Element canonical(const Element& x) {
    const Element below = reduce(Sum<0>{} + x);
    Element less_p = below;
    less_p.limb[0] += fold_256;
    for (int i = 0; i < 4; ++i) {
        less_p.limb[i + 1] += less_p.limb[i] >> limb_bits;
        less_p.limb[i] &= limb_mask;
    }
    const Vector is_small = is_zero(less_p.limb[4] >> top_bits);
    less_p.limb[4] &= top_mask;
    return select(is_small, below, less_p);
}
/// Only for a canonical one.
inline Vector is_zero(const Element& x) {
    return is_zero(x.limb[0] | x.limb[1] | x.limb[2] | x.limb[3] | x.limb[4]);
}

}  // namespace
}  // namespace holdfast::crypto
