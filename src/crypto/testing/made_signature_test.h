// Signatures that recover to a chosen sum of points, to test how that is computed.
#pragma once

#include "base/u256.h"
#include "crypto/batch.h"

namespace holdfast::crypto {

/// The order of the group. [SEC 2 §2.4.1]
inline const U256 curve_order{0xffffffffffffffff, 0xfffffffffffffffe, 0xbaaedce6af48a03b,
                              0xbfd25e8cd0364141};

inline U256 minus_modulo_order(const U256& a) {
    return a.is_zero() ? a : curve_order - a;
}
/// Slow and plain: by doubling. Both are below the order.
inline U256 times_modulo_order(const U256& a, U256 b) {
    const auto add = [](const U256& x, const U256& y) {
        const U256 until_wrap = curve_order - x;  // x + y may not fit
        return y < until_wrap ? x + y : y - until_wrap;
    };
    U256 product;
    for (U256 doubled = a; !b.is_zero(); doubled = add(doubled, doubled), b = b >> 1)
        if (b.low64() % 2 != 0) product = add(product, doubled);
    return product;
}

/// Recovers to of_generator * G + of_point * R, where R = point * G. All below the order, `point`
/// not zero.
inline SignedDigest made_signature(const U256& point, const U256& of_generator,
                                   const U256& of_point) {
    const PublicKey key = public_key(SecretKey{point.to_big_endian()}).value();
    const U256 r = U256::from_big_endian(key.view().first(32)).value();
    const U256 s = times_modulo_order(of_point, r);
    const U256 digest = minus_modulo_order(times_modulo_order(of_generator, r));
    return {.digest = {digest.to_big_endian()},
            .signature = {.r = {r.to_big_endian()},
                          .s = {s.to_big_endian()},
                          .y_parity = static_cast<uint8_t>(key.bytes.back() & 1)}};
}

}  // namespace holdfast::crypto
