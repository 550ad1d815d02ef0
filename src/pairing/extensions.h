// The extension fields: pairs of numbers, and twelve numbers as six pairs.
#pragma once

#include <bit>

#include "pairing/field.h"

namespace holdfast::pairing {

/// a + b u, where u^2 = -1.
template <class Curve>
struct Field2 {
    using Base = Field<Curve>;
    Base a, b;

    constexpr Field2() = default;
    constexpr Field2(const Base& real, const Base& imaginary) : a(real), b(imaginary) {}
    constexpr explicit Field2(uint64_t number) : a(number) {}

    constexpr bool operator==(const Field2&) const = default;
    [[nodiscard]] constexpr bool is_zero() const { return a.is_zero() && b.is_zero(); }
    friend constexpr Field2 operator+(const Field2& x, const Field2& y) {
        return {x.a + y.a, x.b + y.b};
    }
    friend constexpr Field2 operator-(const Field2& x, const Field2& y) {
        return {x.a - y.a, x.b - y.b};
    }
    constexpr Field2 operator-() const { return {-a, -b}; }
    friend constexpr Field2 operator*(const Field2& x, const Field2& y) {
        const Base real = x.a * y.a, imaginary = x.b * y.b;
        return {real - imaginary, (x.a + x.b) * (y.a + y.b) - real - imaginary};
    }
    friend constexpr Field2 operator*(const Field2& x, const Base& y) { return {x.a * y, x.b * y}; }
    [[nodiscard]] constexpr Field2 squared() const {
        const Base product = a * b;
        return {(a + b) * (a - b), product + product};
    }
    [[nodiscard]] constexpr Field2 conjugate() const { return {a, -b}; }
    [[nodiscard]] Field2 inverted() const {
        return conjugate() * (a.squared() + b.squared()).inverted();
    }
};

/// The sum of c[i] w^i, where w^6 is the curve's xi. Even and odd powers are multiplied as numbers
/// with three coordinates.
template <class Curve>
struct Field12 {
    using Part = Field2<Curve>;
    using Half = std::array<Part, 3>;
    std::array<Part, 6> c;

    static Field12 one() {
        Field12 result;
        result.c[0] = Part(1);
        return result;
    }
    bool operator==(const Field12&) const = default;

    friend Field12 operator*(const Field12& x, const Field12& y) {
        const Half even = multiply(x.even(), y.even()), odd = multiply(x.odd(), y.odd());
        const Half all = multiply(add(x.even(), x.odd()), add(y.even(), y.odd()));
        return join(add(even, raised(odd)), subtract(subtract(all, even), odd));
    }
    /// The same for a `line` with few parts that are not zero, one of which is in the base field.
    [[nodiscard]] Field12 times_line(const Field12& line) const {
        std::array<Part, 11> sum{};
        for (size_t j = 0; j < line.c.size(); ++j) {
            const Part& factor = line.c[j];
            if (factor.is_zero()) continue;
            const bool is_real = factor.b.is_zero();
            for (size_t i = 0; i < c.size(); ++i)
                sum[i + j] = sum[i + j] + (is_real ? c[i] * factor.a : c[i] * factor);
        }
        Field12 result;
        for (size_t i = 0; i < 5; ++i) result.c[i] = sum[i] + Curve::times_xi(sum[i + 6]);
        result.c[5] = sum[5];
        return result;
    }
    [[nodiscard]] Field12 squared() const {
        const Half product = multiply(even(), odd());
        const Half all = multiply(add(even(), odd()), add(even(), raised(odd())));
        return join(subtract(all, add(product, raised(product))), add(product, product));
    }
    /// To the power p^6: the inverse, once the easy part of the last power is done.
    [[nodiscard]] Field12 conjugate() const { return join(even(), subtract(Half{}, odd())); }
    [[nodiscard]] Field12 inverted() const {
        const Half norm = subtract(multiply(even(), even()), raised(multiply(odd(), odd())));
        const Half factor = invert(norm);
        return join(multiply(even(), factor), multiply(subtract(Half{}, odd()), factor));
    }
    /// To the power p, the modulus.
    [[nodiscard]] Field12 frobenius() const {
        static const Part step = pairing::power(Curve::times_xi(Part(1)), Curve::sixth_of_modulus);
        Field12 result;
        Part factor(1);
        for (size_t i = 0; i < c.size(); ++i, factor = factor * step)
            result.c[i] = c[i].conjugate() * factor;
        return result;
    }
    /// Only valid where `conjugate` is the inverse.
    [[nodiscard]] Field12 power(uint64_t exponent) const {
        Field12 result = one();
        for (auto i = static_cast<size_t>(std::bit_width(exponent)); i-- > 0;) {
            result = result.squared_after_easy_part();
            if ((exponent >> i & 1) != 0) result = result * *this;
        }
        return result;
    }

  private:
    /// As three numbers a + b w^3, from whose squares the whole square follows: half of the work.
    [[nodiscard]] Field12 squared_after_easy_part() const {
        const auto square = [this](size_t i) {
            const Part &a = c[i], &b = c[i + 3], product = a * b;
            const Part all = (a + b) * (a + Curve::times_xi(b));
            return std::pair(all - product - Curve::times_xi(product), product + product);
        };
        const auto combine = [](const Part& squared, const Part& own) {
            const Part sum = squared + own;
            return sum + sum + squared;
        };
        const auto [a0, a3] = square(0);
        const auto [b0, b3] = square(1);
        const auto [c0, c3] = square(2);
        return {{combine(a0, -c[0]), combine(Curve::times_xi(c3), c[1]), combine(b0, -c[2]),
                 combine(a3, c[3]), combine(c0, -c[4]), combine(b3, c[5])}};
    }
    [[nodiscard]] Half even() const { return {c[0], c[2], c[4]}; }
    [[nodiscard]] Half odd() const { return {c[1], c[3], c[5]}; }
    static Field12 join(const Half& even, const Half& odd) {
        return {{even[0], odd[0], even[1], odd[1], even[2], odd[2]}};
    }
    static Half add(const Half& x, const Half& y) {
        return {x[0] + y[0], x[1] + y[1], x[2] + y[2]};
    }
    static Half subtract(const Half& x, const Half& y) {
        return {x[0] - y[0], x[1] - y[1], x[2] - y[2]};
    }
    /// Times w^2.
    static Half raised(const Half& x) { return {Curve::times_xi(x[2]), x[0], x[1]}; }
    static Half multiply(const Half& x, const Half& y) {
        const Part p0 = x[0] * y[0], p1 = x[1] * y[1], p2 = x[2] * y[2];
        return {p0 + Curve::times_xi((x[1] + x[2]) * (y[1] + y[2]) - p1 - p2),
                (x[0] + x[1]) * (y[0] + y[1]) - p0 - p1 + Curve::times_xi(p2),
                (x[0] + x[2]) * (y[0] + y[2]) - p0 - p2 + p1};
    }
    static Half invert(const Half& x) {
        const Half other{x[0] * x[0] - Curve::times_xi(x[1] * x[2]),
                         Curve::times_xi(x[2] * x[2]) - x[0] * x[1], x[1] * x[1] - x[0] * x[2]};
        const Part norm =
            (Curve::times_xi(x[2] * other[1] + x[1] * other[2]) + x[0] * other[0]).inverted();
        return {other[0] * norm, other[1] * norm, other[2] * norm};
    }
};

}  // namespace holdfast::pairing
