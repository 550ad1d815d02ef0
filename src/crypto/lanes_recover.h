// The public keys of eight signatures at once, or of up to 64: R from its x, the sum of multiples
// with the factors from the plain program, and one inversion for all.
#pragma once

#include "crypto/lanes_point.h"

namespace holdfast::crypto {
namespace {

/// The signatures that share a register.
struct Group {
    const SignatureLanes* signatures;
    KeyLanes* keys;
    size_t column;  ///< the first in both
    Element x, y;   ///< R
    Vector has_root;
    Point key;
    Element z_before;  ///< the product of z over the groups before
};

/// The y of each x, with the parity `y_parity`.
template <size_t count>
[[gnu::noinline]] void find_y(Group* groups) {
    ElementBatch<count> squares;
    for (size_t i = 0; i < count; ++i) {
        const auto& r = groups[i].signatures->r;
        const size_t at = groups[i].column;
        const Element x =
            from_words({load(r[0], at), load(r[1], at), load(r[2], at), load(r[3], at)});
        groups[i].x = x;
        squares.of[i] = reduce(fold(reduce(square(x)) * x) + number(7));
    }
    const ElementBatch<count> roots = root(squares);
    for (size_t i = 0; i < count; ++i) {
        const Element y = canonical(roots.of[i]);
        const Element off = reduce(fold(square(y)) + negative(squares.of[i]));
        groups[i].has_root = is_zero(canonical(off));
        const Vector parity = load(groups[i].signatures->y_parity, groups[i].column);
        const Vector is_other = ((y.limb[0] ^ parity) & 1) * ~uint64_t{0};
        groups[i].y = select(is_other, reduce(negative(y)), y);
    }
}

void recover_lanes(const SignatureLanes* signatures, KeyLanes* keys, size_t columns,
                   const GeneratorTable& generator) {
    Group groups[groups_max * lane_count / width];
    size_t count = 0;
    for (size_t column = 0; column < columns; column += width) {
        Group& group = groups[count++];
        group.signatures = signatures + column / lane_count;
        group.keys = keys + column / lane_count;
        group.column = column % lane_count;
    }
    size_t at = 0;
    for (; at + 4 <= count; at += 4) find_y<4>(groups + at);
    for (; at < count; ++at) find_y<1>(groups + at);

    ElementBatch<1> product{{number(1)}};
    for (size_t i = 0; i < count; ++i) {
        Group& group = groups[i];
        group.key = sum_of_multiples(*group.signatures, group.column, group.x, group.y, generator);
        Element& z = group.key.z;
        z = canonical(z);
        const Vector is_lost = is_zero(z);
        store(group.keys->is_known, group.column, group.has_root & ~is_lost);
        z.limb[0] |= is_lost & 1;  // a zero would spoil the other groups' lanes
        group.z_before = product.of[0];
        product.of[0] = reduce(product.of[0] * z);
    }
    Element rest = inverse(product).of[0];
    for (size_t i = count; i-- > 0;) {
        const Group& group = groups[i];
        const Element inverted = reduce(rest * group.z_before);
        rest = reduce(rest * group.key.z);
        const Element squared = reduce(square(inverted));
        to_words(group.keys->x, group.column, canonical(reduce(group.key.x * squared)));
        to_words(group.keys->y, group.column,
                 canonical(reduce(group.key.y * reduce(squared * inverted))));
    }
}

}  // namespace
}  // namespace holdfast::crypto
