// The most gas that one block uses. Gas is the only bound on the time and memory of execution, and
// on the size of receipts, so the limits of other modules follow from this one.
#pragma once

#include <algorithm>
#include <cstdint>

namespace holdfast::chain {

/// Part of rules 8. At ten million gas a second, a block takes under two minutes.
inline constexpr uint64_t block_gas_max = 1'000'000'000;

/// Older rules accepted any gas limit, and it stays in the headers. But no node fills such a block.
constexpr uint64_t usable_gas(uint64_t gas_limit) {
    return std::min(gas_limit, block_gas_max);
}

}  // namespace holdfast::chain
