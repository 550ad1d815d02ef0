// Idempotency keys for bundles, from rules 8 on. A coordinator that restarts from a backup cannot
// know what it has paid since, and cleared bundles leave no status. So a payer can mark its salt as
// a key. The other ledgers then remember that bundle permanently, and refuse others with its key.
//
//   arrivalOf(bytes32 ledger, address from, address to, uint64 salt) view returns (bytes32 bundle)
//                           the bundle that is held or committed here with that key; zero: none
#pragma once

#include "base/bytes.h"

namespace holdfast::ledger {

/// A salt is a key if its upper 16 bits are these. Other bundles leave no slot behind.
inline constexpr uint64_t key_salt_mark = uint64_t{0x4f4e} << 48;
constexpr bool is_key_salt(uint64_t salt) {
    return salt >> 48 == key_salt_mark >> 48;
}
/// A salt that is no key, from a random number.
constexpr uint64_t plain_salt(uint64_t random) {
    return is_key_salt(random) ? ~random : random;
}

/// The coordinator and both accounts of the first move are part of the key, and its payer must
/// agree. So no other account can use it up. Amount and asset are no part of it: a token's fee or
/// URI can change between two attempts.
struct ArrivalKey {
    Hash32 ledger;
    Address from, to;
    uint64_t salt = 0;
};
Bytes encode_arrival_of(const ArrivalKey& key);

}  // namespace holdfast::ledger
