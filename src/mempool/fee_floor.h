// The least that a transaction must offer for a place in the pool.
#pragma once

#include <fmt/format.h>

#include "base/u256.h"
#include "mempool/mempool.h"

namespace holdfast::mempool {

/// A cap below half of the base fee needs some six empty blocks to become valid. Rounded up, since
/// a cap of 0 never pays a base fee of 1.
inline Status check_fee_cap(const U256& fee_cap, const U256& base_fee) {
    if (fee_cap >= base_fee - base_fee / U256(2)) return {};
    return fail(errc::underpriced, fmt::format("fee cap {}, the base fee is {}",
                                               fee_cap.to_decimal(), base_fee.to_decimal()));
}

}  // namespace holdfast::mempool
