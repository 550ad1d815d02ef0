// The least that a transaction must offer for a place in the pool.
#pragma once

#include <fmt/format.h>

#include "base/u256.h"
#include "chain/genesis/terms.h"
#include "mempool/mempool.h"

namespace holdfast::mempool {

/// A cap below half of the base fee needs some six empty blocks to become valid. Rounded up, since
/// a cap of 0 never pays a base fee of 1.
inline Status check_fee_cap(const U256& fee_cap, const U256& base_fee) {
    if (fee_cap >= base_fee - base_fee / U256(2)) return {};
    return fail(errc::underpriced, fmt::format("fee cap {}, the base fee is {}",
                                               fee_cap.to_decimal(), base_fee.to_decimal()));
}

/// Refuses a cap to which the base fee cannot fall.
inline Status check_lowest_fee(const U256& fee_cap, const U256& base_fee,
                               const chain::FeeRules& fees) {
    if (fee_cap >= base_fee) return {};
    const U256 lowest = chain::idle_base_fee(fees);
    if (fee_cap >= lowest) return {};
    return fail(errc::underpriced,
                fmt::format("fee cap {}, the base fee is {} and does not fall below {}",
                            fee_cap.to_decimal(), base_fee.to_decimal(), lowest.to_decimal()));
}

}  // namespace holdfast::mempool
