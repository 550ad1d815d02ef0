// Whether a product of pairings is one. The optimal ate pairing [Vercauteren 2010]: Miller's loop
// for all pairs at once, then one last power, which each curve computes in its own way.
#pragma once

#include "pairing/extensions.h"
#include "pairing/point.h"

namespace holdfast::pairing {

/// Both are in the groups of the pairing, and neither is infinity.
template <class Curve>
struct Pair {
    Affine<Field<Curve>> p;
    Affine<Field2<Curve>> q;
};

template <class Curve>
std::vector<Affine<Field2<Curve>>> starts_of(const std::vector<Pair<Curve>>& pairs) {
    std::vector<Affine<Field2<Curve>>> starts(pairs.size());
    std::ranges::transform(pairs, starts.begin(), &Pair<Curve>::q);
    return starts;
}

/// The points in Miller's loop. All slopes share one division, which costs hundreds of products.
template <class Curve>
class MillerPoints {
  public:
    using F2 = Field2<Curve>;
    explicit MillerPoints(const std::vector<Pair<Curve>>& pairs)
        : pairs_(pairs), points_(starts_of(pairs)) {}
    void double_all(Field12<Curve>& product) {
        take_lines(product, points_, [](const auto& point, const auto& /*same*/) {
            const F2 square = point.x.squared();
            return std::pair(square + square + square, point.y + point.y);
        });
    }
    void add_all(Field12<Curve>& product, const std::vector<Affine<F2>>& others) {
        take_lines(product, others, [](const auto& point, const auto& other) {
            return std::pair(other.y - point.y, other.x - point.x);
        });
    }

  private:
    template <class Slope>
    void take_lines(Field12<Curve>& product, const std::vector<Affine<F2>>& others, Slope slope) {
        // One inversion for all: each gets its own from the products before and after it.
        std::vector<F2> above, below, before;
        F2 all(1);
        for (size_t i = 0; i < points_.size(); ++i) {
            const auto [numerator, denominator] = slope(points_[i], others[i]);
            above.push_back(numerator);
            below.push_back(denominator);
            before.push_back(all);
            all = all * denominator;
        }
        F2 inverse = all.inverted();
        for (size_t i = points_.size(); i-- > 0;) {
            const F2 lambda = above[i] * inverse * before[i];
            inverse = inverse * below[i];
            Affine<F2>& point = points_[i];
            const F2 constant = lambda * point.x - point.y;
            product = product.times_line(Curve::line(lambda, constant, pairs_[i].p));
            const F2 x = lambda.squared() - point.x - others[i].x;
            point = {x, lambda * (point.x - x) - point.y};
        }
    }

    const std::vector<Pair<Curve>>& pairs_;
    std::vector<Affine<F2>> points_;
};

template <class Curve>
bool is_product_one(const std::vector<Pair<Curve>>& pairs) {
    if (pairs.empty()) return true;
    const auto starts = starts_of(pairs);
    MillerPoints<Curve> miller_points(pairs);
    auto product = Field12<Curve>::one();
    for (size_t i = Curve::loop_bits - 1; i-- > 0;) {
        product = product.squared();
        miller_points.double_all(product);
        if ((Curve::loop[i / 64] >> (i % 64) & 1) != 0) miller_points.add_all(product, starts);
    }
    Curve::finish_loop(miller_points, product, starts);

    // The easy part of the last power: (p^6 - 1)(p^2 + 1).
    product = product.conjugate() * product.inverted();
    product = product.frobenius().frobenius() * product;
    return Curve::last_power(product) == Field12<Curve>::one();
}

}  // namespace holdfast::pairing
