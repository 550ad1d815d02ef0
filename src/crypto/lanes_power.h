// Square roots and inverses: powers whose exponents are nearly all ones, with the same first steps.
#pragma once

#include "crypto/lanes_field.h"

namespace holdfast::crypto {
namespace {

/// Several at a time, since each multiplication in such a chain waits for the one before it.
template <size_t count>
struct ElementBatch {
    Element of[count];
};

template <size_t count>
[[gnu::noinline]] ElementBatch<count> square_times(ElementBatch<count> x, int times) {
    for (int i = 0; i < times; ++i)
        for (size_t j = 0; j < count; ++j) x.of[j] = reduce(square(x.of[j]));
    return x;
}
template <size_t count>
[[gnu::noinline]] ElementBatch<count> operator*(const ElementBatch<count>& x,
                                                const ElementBatch<count>& y) {
    ElementBatch<count> product;
    for (size_t j = 0; j < count; ++j) product.of[j] = reduce(x.of[j] * y.of[j]);
    return product;
}

/// x^(2^n - 1) for the n in the names. `start` is x^(2^246 - 2^22 - 1): its exponent has the first
/// bits of p, 223 ones, a zero and 22 ones.
template <size_t count>
struct Chain {
    ElementBatch<count> ones_2, start;

    explicit Chain(const ElementBatch<count>& x) {
        ones_2 = square_times(x, 1) * x;
        const auto ones_3 = square_times(ones_2, 1) * x;
        const auto ones_6 = square_times(ones_3, 3) * ones_3;
        const auto ones_9 = square_times(ones_6, 3) * ones_3;
        const auto ones_11 = square_times(ones_9, 2) * ones_2;
        const auto ones_22 = square_times(ones_11, 11) * ones_11;
        const auto ones_44 = square_times(ones_22, 22) * ones_22;
        const auto ones_88 = square_times(ones_44, 44) * ones_44;
        const auto ones_176 = square_times(ones_88, 88) * ones_88;
        const auto ones_220 = square_times(ones_176, 44) * ones_44;
        const auto ones_223 = square_times(ones_220, 3) * ones_3;
        start = square_times(ones_223, 23) * ones_22;
    }
};

/// x^((p + 1) / 4): the square root, if there is one.
template <size_t count>
ElementBatch<count> root(const ElementBatch<count>& x) {
    const Chain chain(x);
    return square_times(square_times(chain.start, 6) * chain.ones_2, 2);
}

/// x^(p - 2) = 1 / x.
template <size_t count>
ElementBatch<count> inverse(const ElementBatch<count>& x) {
    const Chain chain(x);
    const auto next = square_times(square_times(chain.start, 5) * x, 3) * chain.ones_2;
    return square_times(next, 2) * x;
}

}  // namespace
}  // namespace holdfast::crypto
