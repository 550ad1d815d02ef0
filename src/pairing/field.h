// Numbers modulo a prime of several limbs, in Montgomery's form. [Montgomery 1985]
#pragma once

#include "base/bytes.h"
#include "pairing/limbs.h"

namespace holdfast::pairing {

/// Big-endian, of 8 n bytes.
template <size_t n>
Limbs<n> read_limbs(ByteView bytes) {
    Limbs<n> number{};
    for (size_t i = 0; i < bytes.size(); ++i)
        number[i / 8] |= uint64_t{bytes[bytes.size() - 1 - i]} << (8 * (i % 8));
    return number;
}

/// The inverse of `number` modulo an odd prime; zero for zero.
void invert(std::span<const uint64_t> number, std::span<const uint64_t> modulus,
            std::span<uint64_t> inverse);

/// In any of the fields. Takes four bits of the exponent at a time.
template <class Number, size_t n>
constexpr Number power(const Number& base, const Limbs<n>& exponent) {
    constexpr size_t bits = 4;
    std::array<Number, 1 << bits> powers{Number(1)};
    for (size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * base;
    Number result(1);
    for (size_t at = 64 * n; at > 0;) {
        at -= bits;
        for (size_t i = 0; i < bits; ++i) result = result.squared();
        result = result * powers[(exponent[at / 64] >> (at % 64)) % powers.size()];
    }
    return result;
}

/// `Curve::modulus` is odd and leaves the highest bit free.
template <class Curve>
class Field {
  public:
    static constexpr size_t limbs = Curve::modulus.size();
    static constexpr size_t bytes = 8 * limbs;
    using Number = Limbs<limbs>;

    constexpr Field() = default;
    /// Below the modulus.
    constexpr explicit Field(const Number& number) : value_(number) { *this = *this * squared_r; }
    constexpr explicit Field(uint64_t number) : Field(Number{number}) {}

    /// Big-endian, `bytes` of them; null if it is not below the modulus.
    static std::optional<Field> from(ByteView view) {
        const Number number = read_limbs<limbs>(view);
        if (!is_below(number, Curve::modulus)) return std::nullopt;
        return Field(number);
    }
    void append_to(Bytes& out) const {
        const Number number = plain();
        for (size_t i = bytes; i-- > 0;)
            out.push_back(static_cast<uint8_t>(number[i / 8] >> (8 * (i % 8))));
    }
    [[nodiscard]] Number plain() const {
        Field one;
        one.value_ = Number{1};
        return (*this * one).value_;
    }

    constexpr bool operator==(const Field&) const = default;
    [[nodiscard]] constexpr bool is_zero() const { return *this == Field{}; }

    // Inlined, since a call would write the numbers to memory, and wait for them.
    [[gnu::always_inline]] friend constexpr Field operator+(const Field& a, const Field& b) {
        return difference(sum(a.value_, b.value_), Curve::modulus);
    }
    [[gnu::always_inline]] friend constexpr Field operator-(const Field& a, const Field& b) {
        return difference(a.value_, b.value_);
    }
    constexpr Field operator-() const { return Field{} - *this; }

    friend constexpr Field operator*(const Field& a, const Field& b) {
#ifdef __x86_64__
        if !consteval {
            if (has_adx) return product<add_row_adx<limbs>>(a, b);
        }
#endif
        return product<add_row<limbs>>(a, b);
    }
    /// `add` is `add_row` or another form of it.
    template <auto add>
    [[gnu::noinline]] static constexpr Field product(const Field& a, const Field& b) {
        Limbs<limbs + 1> rows{};
#pragma GCC unroll 6
        for (size_t i = 0; i < limbs; ++i) {
            add(rows, a.value_, b.value_[i]);
            // Adds a multiple of the modulus to clear the lowest limb, and moves the others down.
            add(rows, Curve::modulus, rows[0] * inverse);
            for (size_t j = 0; j < limbs; ++j) rows[j] = rows[j + 1];
            rows[limbs] = 0;
        }
        Number whole{};
        for (size_t i = 0; i < limbs; ++i) whole[i] = rows[i];
        return difference(whole, Curve::modulus);
    }

    [[nodiscard]] constexpr Field squared() const { return *this * *this; }
    /// Of zero: zero.
    [[nodiscard]] Field inverted() const {
        Field result;
        invert(value_, Curve::modulus, result.value_);
        // This also inverted Montgomery's factor, which two products repair.
        return result * squared_r * squared_r;
    }

  private:
    [[gnu::always_inline]] static constexpr Number sum(const Number& a, const Number& b) {
        Number result{};
        Carry carry = 0;
#pragma GCC unroll 6
        for (size_t i = 0; i < limbs; ++i) result[i] = add_limb(a[i], b[i], carry);
        return result;
    }
    /// Returns the borrow.
    [[gnu::always_inline]] static constexpr Carry subtract(const Number& a, const Number& b,
                                                           Number& result) {
        Carry borrow = 0;
#pragma GCC unroll 6
        for (size_t i = 0; i < limbs; ++i) result[i] = subtract_limb(a[i], b[i], borrow);
        return borrow;
    }
    /// a - b, plus the modulus if that is negative. A branch would be mispredicted half the time.
    [[gnu::always_inline]] static constexpr Field difference(const Number& a, const Number& b) {
        Number less{}, back{};
        const uint64_t is_negative = uint64_t{0} - subtract(a, b, less);
#pragma GCC unroll 6
        for (size_t i = 0; i < limbs; ++i) back[i] = Curve::modulus[i] & is_negative;
        Field result;
        result.value_ = sum(less, back);
        return result;
    }
    static constexpr bool is_below(const Number& a, const Number& b) {
        Number ignored{};
        return subtract(a, b, ignored) != 0;
    }

    /// -1/modulus modulo 2^64. Each of Newton's steps doubles the correct bits.
    static constexpr uint64_t inverse = [] {
        uint64_t found = 1;
        for (int i = 0; i < 6; ++i) found *= 2 - Curve::modulus[0] * found;
        return uint64_t{0} - found;
    }();
    /// The square of 2^(64 limbs).
    static const Field squared_r;

    Number value_{};

    template <class Other>
    friend constexpr Field<Other> make_squared_r();
};

template <class Curve>
constexpr Field<Curve> make_squared_r() {
    Field<Curve> value;
    value.value_[0] = 1;
    for (size_t i = 0; i < 2 * Field<Curve>::bytes * 8; ++i) value = value + value;
    return value;
}
template <class Curve>
constexpr Field<Curve> Field<Curve>::squared_r = make_squared_r<Curve>();

}  // namespace holdfast::pairing
