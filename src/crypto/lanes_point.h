// Eight points of secp256k1, and eight sums first * R + second * lambda * R + third * G. Every lane
// takes each step: all digits are odd, so none is zero. The formulas fail if two equal or opposite
// points are added. Then z becomes zero and stays zero, and the lane has no result.
#pragma once

#include "crypto/lanes_power.h"

namespace holdfast::crypto {
namespace {

/// The point (x / z^2, y / z^3).
struct Point {
    Element x, y, z;
};

/// lambda * (x, y) = (beta * x, y): both are cube roots of one, modulo the order and modulo p.
constexpr uint64_t beta_words[4] = {0xc1396c28719501ee, 0x9cf0497512f58995, 0x6e64479eac3434e9,
                                    0x7ae96a2b657c0710};

/// From four words of 64 bits, which are below 2^256.
inline Element from_words(const Vector (&words)[4]) {
    Element x;
    x.limb[0] = words[0] & limb_mask;
    x.limb[1] = (words[0] >> 52 | words[1] << 12) & limb_mask;
    x.limb[2] = (words[1] >> 40 | words[2] << 24) & limb_mask;
    x.limb[3] = (words[2] >> 28 | words[3] << 36) & limb_mask;
    x.limb[4] = words[3] >> 16;
    return x;
}
inline void to_words(uint64_t (&words)[4][lane_count], size_t first, const Element& canonical) {
    const Vector* const limb = canonical.limb;
    store(words[0], first, limb[0] | limb[1] << 52);
    store(words[1], first, limb[1] >> 12 | limb[2] << 40);
    store(words[2], first, limb[2] >> 24 | limb[3] << 28);
    store(words[3], first, limb[3] >> 36 | limb[4] << 16);
}

// Both are called, not inlined: the loop would exceed the cache of decoded instructions.

[[gnu::noinline]] void double_point(Point& point) {
    const Factor slope = factor(times<3>(fold(square(point.x))));
    const Element y_squared = reduce(square(point.y));
    const Element s = reduce(times<4>(fold(point.x * y_squared)));
    point.z = reduce(times<2>(fold(point.y * point.z)));
    point.x = reduce(fold(square(slope)) + times<2>(negative(s)));
    const Factor to_x = factor(negative(point.x) + s);
    point.y = reduce(minus<8>(slope * to_x, square(y_squared)));
}

/// Adds (x, y), or (x, -y) where `is_minus`, and returns the factor by which z grew. `z` is that of
/// `point` on the curve on which (x, y) needs none.
[[gnu::noinline]] Element add_point(Point& point, const Element& x, const Element& y,
                                    Vector is_minus, const Element& z) {
    const Element z_squared = reduce(square(z));
    const Element across = reduce(fold(x * z_squared) + negative(point.x));
    const Factor z_cubed = factor(z_squared * z);
    const Sum<12> plus = fold(y * z_cubed);
    const Sum<384> minus_plus = negative(plus);
    Sum<384> up;
    for (int i = 0; i < 5; ++i) up.limb[i] = select(is_minus, minus_plus.limb[i], plus.limb[i]);
    const Factor slope = factor(up + negative(point.y));
    point.z = reduce(point.z * across);
    const Element across_squared = reduce(square(across));
    const Element across_cubed = reduce(across_squared * across);
    const Element v = reduce(point.x * across_squared);
    point.x = reduce(fold(square(slope)) + negative(across_cubed) + times<2>(negative(v)));
    const Factor to_x = factor(negative(point.x) + v);
    point.y = reduce(minus<1>(slope * to_x, point.y * across_cubed));
    return across;
}

/// The odd multiples R, 3R .. 31R, and lambda times each, all with the same z.
struct Multiples {
    static constexpr int count = 16;
    Element x[count], y[count], beta_x[count];
    Element z;

    Multiples(const Element& x_of_r, const Element& y_of_r);
};

/// On the curve on which 2R needs no z, it can be added again and again. With the factors of z from
/// these additions, all multiples then get the z of the last one.
[[gnu::noinline]] Multiples::Multiples(const Element& x_of_r, const Element& y_of_r) {
    Point twice{.x = x_of_r, .y = y_of_r, .z = number(1)};
    double_point(twice);
    const Element z_squared = reduce(square(twice.z));
    Point sum{.x = reduce(x_of_r * z_squared),
              .y = reduce(y_of_r * reduce(z_squared * twice.z)),
              .z = number(1)};
    Element ratio[count];
    x[0] = sum.x;
    y[0] = sum.y;
    for (int i = 1; i < count; ++i) {
        ratio[i] = add_point(sum, twice.x, twice.y, Vector{}, sum.z);
        x[i] = sum.x;
        y[i] = sum.y;
    }
    Element to_last = number(1);
    for (int i = count - 1; i >= 0; --i) {
        const Element squared = reduce(square(to_last));
        x[i] = reduce(x[i] * squared);
        y[i] = reduce(y[i] * reduce(squared * to_last));
        if (i > 0) to_last = reduce(to_last * ratio[i]);
    }
    z = reduce(twice.z * to_last);
    const Element beta = from_words(
        {all(beta_words[0]), all(beta_words[1]), all(beta_words[2]), all(beta_words[3])});
    for (int i = 0; i < count; ++i) beta_x[i] = reduce(x[i] * beta);
}

/// A window w of n bits means 2w + 1 - 2^n: odd, and negative in the lower half. `at` is the index
/// of the absolute value among the odd numbers.
struct Digit {
    Vector is_minus, at;
};
template <int bits, int in_word, size_t words>
[[gnu::always_inline]] inline Digit digit(const uint64_t (&windows)[words][lane_count],
                                          size_t column, int index) {
    const Vector window = load(windows[index / in_word], column) >> (bits * (index % in_word));
    const Vector is_minus = (window >> (bits - 1) & 1) - 1;
    return {.is_minus = is_minus, .at = (window ^ is_minus) & ((1 << (bits - 1)) - 1)};
}

inline Element pick(const Element (&from)[Multiples::count], Vector at) {
    Vector lane{};
    for (size_t i = 0; i < width; ++i) lane[i] = i;
    const auto* const numbers = reinterpret_cast<const uint64_t*>(from);
    Element picked;
    for (int i = 0; i < 5; ++i)
        picked.limb[i] = gather(numbers + static_cast<size_t>(i) * width, at * (5 * width) + lane);
    return picked;
}

void add_generator(Point& sum, const uint64_t (&table)[512][8], Digit digit, const Element& z) {
    Vector x[4], y[4];
    for (int i = 0; i < 4; ++i) {
        x[i] = gather(table[0] + i, digit.at * 8);
        y[i] = gather(table[0] + 4 + i, digit.at * 8);
    }
    add_point(sum, from_words(x), from_words(y), digit.is_minus, reduce(sum.z * z));
}

/// The sum that `SignatureLanes` describes from `column` on, for R = (x, y).
[[gnu::noinline]] Point sum_of_multiples(const SignatureLanes& lanes, size_t column,
                                         const Element& x, const Element& y,
                                         const GeneratorTable& generator) {
    const Multiples r(x, y);
    constexpr int windows = 26;
    Digit first = digit<5, 12>(lanes.first, column, windows - 1);
    const Element first_y = pick(r.y, first.at);
    Point sum{.x = pick(r.x, first.at),
              .y = select(first.is_minus, reduce(negative(first_y)), first_y),
              .z = number(1)};
    for (int window = windows - 1; window >= 0; --window) {
        if (window < windows - 1) {
            for (int i = 0; i < 5; ++i) double_point(sum);
            first = digit<5, 12>(lanes.first, column, window);
            add_point(sum, pick(r.x, first.at), pick(r.y, first.at), first.is_minus, sum.z);
        }
        const Digit second = digit<5, 12>(lanes.second, column, window);
        add_point(sum, pick(r.beta_x, second.at), pick(r.y, second.at), second.is_minus, sum.z);
        if (window % 2 != 0) continue;
        const int low = window / 2;
        add_generator(sum, generator.words[0], digit<10, 6>(lanes.of_generator, column, low), r.z);
        add_generator(sum, generator.words[1], digit<10, 6>(lanes.of_generator, column, low + 13),
                      r.z);
    }
    sum.z = reduce(sum.z * r.z);
    return sum;
}

}  // namespace
}  // namespace holdfast::crypto
