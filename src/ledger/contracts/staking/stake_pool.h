// Stake that many accounts own in shares. Rewards and losses change the value of a share, so they
// cost the same for any number of owners. Rounding always favors the pool, so the shares are never
// worth more than it holds.
#pragma once

#include <optional>

#include "base/u256.h"

namespace holdfast::ledger {

/// All stakes together stay below 2^112: genesis has less than 2^111 (chain::stake_bits_max), and
/// less than that can be issued. With these bounds, no product exceeds 256 bits.
inline constexpr unsigned pool_stake_bits_max = 112;
inline constexpr unsigned pool_shares_bits_max = 144;
/// A new owner gets at least this many shares, or loses nothing by rounding. Otherwise the fraction
/// of an expensive share would be a gift to the others.
inline constexpr uint64_t joining_shares_min = 1000;

struct Pool {
    U256 stake;
    U256 shares;
    uint64_t era = 0;  ///< how often it lost everything and started again
    bool operator==(const Pool&) const = default;
};

/// The present value of the shares.
U256 worth_of(const Pool& pool, const U256& shares);
/// The fewest shares that are worth the amount; null if all of them are worth less.
std::optional<U256> shares_worth(const Pool& pool, const U256& amount);
/// Returns the new shares. Null if the amount is too small or too large for the pool, or if the
/// pool has lost everything, since its shares have no price then. The pool is unchanged in that
/// case.
std::optional<U256> join(Pool& pool, const U256& amount);
/// Returns the value of the shares. Null, without a change, if there are not that many.
std::optional<U256> leave(Pool& pool, const U256& shares);
/// False, without a change, if the pool has no owners.
bool earn(Pool& pool, const U256& amount);
/// Returns what the pool lost.
U256 cut(Pool& pool, uint64_t per_mille);
/// A pool that lost everything starts again without shares. Otherwise it could never take new
/// stake.
void restart_if_empty(Pool& pool);
inline constexpr uint64_t eras_max = 65'536;

}  // namespace holdfast::ledger
