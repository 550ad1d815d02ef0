// The least that a transaction must offer for a place in the pool.
#pragma once

#include "base/u256.h"

namespace holdfast::mempool {

/// A cap below half of the base fee needs some six empty blocks to become valid. Rounded up, since
/// a cap of 0 never pays a base fee of 1.
inline U256 lowest_fee_cap(const U256& base_fee) {
    return base_fee - base_fee / U256(2);
}

}  // namespace holdfast::mempool
