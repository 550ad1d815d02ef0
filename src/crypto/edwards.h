// The curve of Ed25519, as far as known_keys.cpp needs it. Nothing here takes constant time, so it
// is for public values only.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <vector>

#include "base/bytes.h"

namespace holdfast::crypto::edwards {

/// 32 bytes, the lowest first: a number, or a point. [RFC 8032 §5.1.2]
using Encoded = std::array<uint8_t, 32>;

inline constexpr Encoded neutral{1};

/// A number modulo 2^255 - 19 in five limbs of about 51 bits, the lowest first.
using Number = std::array<uint64_t, 5>;

/// The point (x / z, y / z), with t = x y / z. At first the neutral one. [RFC 8032 §5.1.4]
struct Point {
    Number x{}, y{1}, z{1}, t{};
};

Encoded encode(const Point& point);

/// Multiples of one point. With them, a product takes 43 additions and no doubling.
class Multiples {
  public:
    /// Null unless this is the one encoding of a point with the same order as the base point.
    static std::optional<Multiples> of(const Encoded& point);
    /// Of the base point.
    static const Multiples& of_base();

    /// `factor` must be below 2^253.
    void add_to(Point& sum, const Encoded& factor) const;

  private:
    /// y + x, y - x and 2 d x y, which is what an addition needs of a point.
    struct Addend {
        Number sum, difference, product;
    };
    explicit Multiples(Point unit);
    static std::vector<Addend> addends_of(std::span<const Point> points);

    /// A row for each digit of a factor: 1 to 32 times its value.
    std::vector<Addend> rows_;
};

}  // namespace holdfast::crypto::edwards
