// Arithmetic modulo p = 2^255 - 19, and on the curve -x^2 + y^2 = 1 + d x^2 y^2.
#include "crypto/edwards.h"

#include <algorithm>
#include <bit>
#include <tuple>

#include "base/check.h"
#include "base/wide.h"

namespace holdfast::crypto::edwards {
namespace {

constexpr size_t limb_bits = 51;
constexpr uint64_t limb_mask = (uint64_t{1} << limb_bits) - 1;
/// 2^255 modulo p.
constexpr uint64_t wrap = 19;

/// A factor has signed digits of so many bits: from -31 to 32.
constexpr size_t digit_bits = 6;
constexpr size_t digit_max = size_t{1} << (digit_bits - 1);
constexpr size_t digits = 253 / digit_bits + 1;

// Limbs of a product are below 2^52. Those of a factor must be below 2^54, and those of a
// subtrahend below 2^53 - 76. So a sum or difference of products needs no carries.
Number plus(const Number& a, const Number& b) {
    return {a[0] + b[0], a[1] + b[1], a[2] + b[2], a[3] + b[3], a[4] + b[4]};
}

Number minus(const Number& a, const Number& b) {
    constexpr uint64_t all = 4 * limb_mask;  // the limbs of 4 p
    constexpr uint64_t lowest = all - 4 * (wrap - 1);
    return {a[0] + lowest - b[0], a[1] + all - b[1], a[2] + all - b[2], a[3] + all - b[3],
            a[4] + all - b[4]};
}

Number carried(Wide s0, Wide s1, Wide s2, Wide s3, Wide s4) {
    const auto low = [](Wide sum) { return static_cast<uint64_t>(sum) & limb_mask; };
    const auto high = [](Wide sum) { return static_cast<uint64_t>(sum >> limb_bits); };
    s1 += high(s0);
    s2 += high(s1);
    s3 += high(s2);
    s4 += high(s3);
    const uint64_t first = low(s0) + wrap * high(s4);
    return {first & limb_mask, low(s1) + (first >> limb_bits), low(s2), low(s3), low(s4)};
}

Number times(const Number& a, const Number& b) {
    const Wide a0 = a[0], a1 = a[1], a2 = a[2], a3 = a[3], a4 = a[4];
    const uint64_t w1 = wrap * b[1], w2 = wrap * b[2], w3 = wrap * b[3], w4 = wrap * b[4];
    return carried(a0 * b[0] + a1 * w4 + a2 * w3 + a3 * w2 + a4 * w1,
                   a0 * b[1] + a1 * b[0] + a2 * w4 + a3 * w3 + a4 * w2,
                   a0 * b[2] + a1 * b[1] + a2 * b[0] + a3 * w4 + a4 * w3,
                   a0 * b[3] + a1 * b[2] + a2 * b[1] + a3 * b[0] + a4 * w4,
                   a0 * b[4] + a1 * b[3] + a2 * b[2] + a3 * b[1] + a4 * b[0]);
}

Number squared(Number a, size_t count = 1) {
    for (; count > 0; --count) a = times(a, a);
    return a;
}

/// a^(2^250 - 1). Each `ones_n` has an exponent of n bits that are all set.
Number power_of_ones(const Number& a) {
    const Number ones_2 = times(squared(a), a);
    const Number ones_4 = times(squared(ones_2, 2), ones_2);
    const Number ones_5 = times(squared(ones_4), a);
    const Number ones_10 = times(squared(ones_5, 5), ones_5);
    const Number ones_20 = times(squared(ones_10, 10), ones_10);
    const Number ones_25 = times(squared(ones_20, 5), ones_5);
    const Number ones_50 = times(squared(ones_25, 25), ones_25);
    const Number ones_100 = times(squared(ones_50, 50), ones_50);
    const Number ones_200 = times(squared(ones_100, 100), ones_100);
    return times(squared(ones_200, 50), ones_50);
}

/// Bits beyond the end are zero. `count` is 57 at most.
uint64_t bits_of(const Encoded& bytes, size_t from, size_t count) {
    uint64_t word = 0;
    for (size_t at = std::min((from + count + 7) / 8, bytes.size()); at > from / 8; --at)
        word = word << 8 | bytes[at - 1];
    return word >> (from % 8) & ((uint64_t{1} << count) - 1);
}

/// The one form that is below p.
Number canonical(const Number& any) {
    Number a = carried(any[0], any[1], any[2], any[3], any[4]);
    // It is below 2 p now. If adding 19 carries into bit 255, it is p or more.
    uint64_t carry = wrap;
    for (const uint64_t limb : a) carry = (limb + carry) >> limb_bits;
    carry *= wrap;
    for (uint64_t& limb : a) {
        limb += carry;
        carry = limb >> limb_bits;
        limb &= limb_mask;
    }
    return a;
}

Encoded encode(const Number& any) {
    const Number a = canonical(any);
    Encoded bytes{};
    for (size_t at = 0; at < bytes.size(); ++at) {
        const size_t limb = 8 * at / limb_bits;
        const Wide next = limb + 1 < a.size() ? a[limb + 1] : 0;
        bytes[at] = static_cast<uint8_t>((next << limb_bits | a[limb]) >> (8 * at % limb_bits));
    }
    return bytes;
}

/// An integer in limbs of 51 bits. The highest limb has the sign, and may be longer.
using Integer = std::array<int64_t, 5>;
/// Of a linear combination. Their sizes add up to 2^51 at most.
struct Weights {
    int64_t first, second;
};

/// The combination divided by 2^51, after adding the least multiple of p that makes this exact.
Integer combined(Weights weights, const Integer& a, const Integer& b) {
    constexpr uint64_t inverse_of_wrap = 0x4a1af286bca1b;
    static_assert((wrap * inverse_of_wrap & limb_mask) == 1);
    const auto term = [&](size_t limb) {
        return Int128{weights.first} * a[limb] + Int128{weights.second} * b[limb];
    };
    const Int128 multiple = static_cast<uint64_t>(term(0)) * inverse_of_wrap & limb_mask;
    Int128 sum = term(0) - multiple * wrap;
    Integer result{};
    for (size_t limb = 1; limb < result.size(); ++limb) {
        sum = (sum >> limb_bits) + term(limb);
        result[limb - 1] = static_cast<int64_t>(sum & limb_mask);
    }
    result.back() = static_cast<int64_t>((sum >> limb_bits) + multiple);
    return result;
}

/// 51 division steps, which depend on the lowest limbs alone. Returns what they make of f and of g.
/// A step adds f to an odd g, and halves g. If delta is positive, it subtracts f instead, and the
/// old g becomes f. Masks replace the branches, which no processor could predict.
std::pair<Weights, Weights> division_steps(int64_t& delta, int64_t f, int64_t g) {
    Weights of_f{1, 0}, of_g{0, 1};
    for (size_t count = 0; count < limb_bits; ++count) {
        const int64_t is_odd = -(g & 1), is_positive = -delta >> 63, swaps = is_odd & is_positive;
        const auto step = [&](int64_t& in_f, int64_t& in_g) {
            in_g += ((in_f ^ is_positive) - is_positive) & is_odd;
            in_f += in_g & swaps;
        };
        step(f, g);
        step(of_f.first, of_g.first);
        step(of_f.second, of_g.second);
        delta = (delta ^ swaps) - swaps + 1;
        g >>= 1;
        of_f = {2 * of_f.first, 2 * of_f.second};
    }
    return {of_f, of_g};
}

/// Zero for zero. It takes a third of the time of the power a^(p - 2). Throughout, f = d a and
/// g = e a modulo p. After 15 rounds at most, g is 0, and f is 1 or -1. [Bernstein & Yang 2019]
Number inverse(const Number& a) {
    constexpr auto all = static_cast<int64_t>(limb_mask);
    Integer f{all + 1 - int64_t{wrap}, all, all, all, all}, d{}, e{1};
    auto g = std::bit_cast<Integer>(canonical(a));
    for (int64_t delta = 1; g != Integer{};) {
        const auto [of_f, of_g] = division_steps(delta, f[0], g[0]);
        std::tie(f, g) = std::pair(combined(of_f, f, g), combined(of_g, f, g));
        std::tie(d, e) = std::pair(combined(of_f, d, e), combined(of_g, d, e));
    }
    // Each round has added less than p. The 4 p in `minus` make the lowest limb positive again.
    d[0] += int64_t{wrap} * (d.back() >> limb_bits);
    d.back() &= all;
    const auto result = std::bit_cast<Number>(d);
    return f.back() < 0 ? minus({}, result) : minus(result, {});
}

Number negated(const Number& a) {
    return times(minus({}, a), {1});
}

const Number& curve_d() {
    static const Number d = negated(times({121'665}, inverse({121'666})));
    return d;
}

// [RFC 8032 §5.1.3]
std::optional<Point> decode(const Encoded& bytes) {
    Number y{};
    for (size_t limb = 0; limb < y.size(); ++limb)
        y[limb] = bits_of(bytes, limb * limb_bits, limb_bits);
    const Number x_2 =
        times(minus(squared(y), {1}), inverse(plus(times(curve_d(), squared(y)), {1})));
    // (p + 3) / 8 = 4 (2^250 - 1) + 2, and 2^((p - 1) / 4) is a root of -1.
    Number x = times(squared(power_of_ones(x_2), 2), squared(x_2));
    if (encode(squared(x)) != encode(x_2)) x = times(x, times(squared(power_of_ones({2}), 3), {8}));
    if (encode(squared(x)) != encode(x_2)) return std::nullopt;
    if ((encode(x)[0] & 1) != bytes.back() >> 7) x = negated(x);
    return Point{.x = x, .y = y, .z = {1}, .t = times(x, y)};
}

/// The second half of an addition, with the names of [RFC 8032 §5.1.4]. It is right for all points.
Point sum_from(const Number& a, const Number& b, const Number& c, const Number& d) {
    const Number e = minus(b, a), f = minus(d, c), g = plus(d, c), h = plus(b, a);
    return {.x = times(e, f), .y = times(g, h), .z = times(f, g), .t = times(e, h)};
}

Point sum_of(const Point& p, const Point& q) {
    return sum_from(times(minus(p.y, p.x), minus(q.y, q.x)), times(plus(p.y, p.x), plus(q.y, q.x)),
                    times(times(p.t, plus(q.t, q.t)), curve_d()), times(p.z, plus(q.z, q.z)));
}

}  // namespace

Encoded encode(const Point& point) {
    const Number scale = inverse(point.z);
    Encoded bytes = encode(times(point.y, scale));
    bytes.back() |= static_cast<uint8_t>(encode(times(point.x, scale))[0] << 7);
    return bytes;
}

// Not left to libsodium: some of its releases also accept a point of twice that order.
std::optional<Multiples> Multiples::of(const Encoded& point) {
    // [RFC 8032 §5.1]
    constexpr Encoded order{0xed, 0xd3, 0xf5, 0x5c, 0x1a, 0x63, 0x12, 0x58, 0xd6, 0x9c, 0xf7,
                            0xa2, 0xde, 0xf9, 0xde, 0x14, 0,    0,    0,    0,    0,    0,
                            0,    0,    0,    0,    0,    0,    0,    0,    0,    0x10};
    const auto decoded = decode(point);
    if (!decoded || encode(*decoded) != point || point == neutral) return std::nullopt;
    Multiples multiples(*decoded);
    Point product;
    multiples.add_to(product, order);
    if (encode(product) != neutral) return std::nullopt;
    return multiples;
}

Multiples::Multiples(Point unit) {
    std::vector<Point> points;
    points.reserve(digits * digit_max);
    for (size_t row = 0; row < digits; ++row) {
        points.push_back(unit);
        for (size_t digit = 1; digit < digit_max; ++digit)
            points.push_back(sum_of(points.back(), unit));
        unit = sum_of(points.back(), points.back());
    }
    rows_ = addends_of(points);
}

// All points share one inversion: that of the product of their z.
std::vector<Multiples::Addend> Multiples::addends_of(std::span<const Point> points) {
    std::vector<Number> products{Number{1}};
    products.reserve(points.size() + 1);
    for (const Point& point : points) products.push_back(times(products.back(), point.z));
    Number remaining = inverse(products.back());
    std::vector<Addend> addends(points.size());
    for (size_t at = points.size(); at-- > 0;) {
        const Number scale = times(remaining, products[at]);
        remaining = times(remaining, points[at].z);
        const Number x = times(points[at].x, scale), y = times(points[at].y, scale);
        addends[at] = {plus(y, x), minus(y, x), times(times(x, plus(y, y)), curve_d())};
    }
    return addends;
}

// Its y is 4 / 5, and its x is even. [RFC 8032 §5.1]
const Multiples& Multiples::of_base() {
    static const Multiples multiples = of(encode(times({4}, inverse({5})))).value();
    return multiples;
}

void Multiples::add_to(Point& sum, const Encoded& factor) const {
    CHECK(bits_of(factor, 253, 3) == 0, "a factor is below 2^253");
    struct Term {
        Addend addend;
        bool is_negative;
    };
    // Copied first: then the processor waits for all cache misses at once.
    std::vector<Term> terms;
    terms.reserve(digits);
    bool borrows = false;
    for (size_t row = 0; row < digits; ++row) {
        const size_t digit = bits_of(factor, row * digit_bits, digit_bits) + (borrows ? 1 : 0);
        borrows = digit > digit_max;
        const size_t size = borrows ? 2 * digit_max - digit : digit;
        if (size != 0) terms.push_back({rows_[row * digit_max + size - 1], borrows});
    }
    for (const auto& [q, is_negative] : terms)
        sum = sum_from(times(minus(sum.y, sum.x), is_negative ? q.sum : q.difference),
                       times(plus(sum.y, sum.x), is_negative ? q.difference : q.sum),
                       times(sum.t, is_negative ? minus({}, q.product) : q.product),
                       plus(sum.z, sum.z));
}

}  // namespace holdfast::crypto::edwards
