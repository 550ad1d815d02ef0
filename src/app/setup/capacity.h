// Derives the limits of blocks and pools from the load that the founders expect. Nothing is
// measured: the limits allow a rate, and machines must still reach it. [docs/reference/capacity.md]
#pragma once

#include <string>
#include <vector>

#include "app/config/config.h"
#include "chain/genesis/genesis.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc init_rate_too_high{"init.rate_too_high"};  ///< no valid block holds enough
}  // namespace errc

/// The default transaction is an ERC-20 transfer to a new holder, rounded up.
struct Demand {
    uint64_t rate = 0;                  ///< transactions a second
    uint64_t delay_ms = 30;             ///< of a message between two members, one way
    uint64_t transaction_gas = 60'000;  ///< used; a transaction may declare up to twice as much
    uint64_t transaction_bytes = 200;
};

struct Capacity {
    uint64_t block_interval_ms = 0;  ///< under load
    uint64_t gas_limit = 0;
    uint64_t payload_bytes_max = 0;
    Config::Mempool pool;
    uint64_t worst_block_ms = 0;          ///< to execute a block full of the slowest calls
    uint64_t upload_bits_per_second = 0;  ///< of a member that sends whole blocks to all others
    std::vector<std::string> warnings;
};

/// Lowers no limit of `genesis`, and no default of the pool. So the result is the same for a
/// genesis that already has its limits. Errors: errc::init_invalid, errc::init_rate_too_high.
Result<Capacity> capacity_for(const Demand& demand, const chain::Genesis& genesis);

}  // namespace holdfast::app
