// A block must hold the transactions that arrive in the time between two blocks.
#include "app/setup/capacity.h"

#include <algorithm>

#include <fmt/format.h>

#include "app/client/parameters_client.h"
#include "app/setup/init.h"
#include "chain/block.h"

namespace holdfast::app {
namespace {

/// The base fee rises without end while blocks use more than this part of their gas. The rest is
/// also the room for peaks, and for gas that is declared but not used.
constexpr uint64_t headroom = chain::FeeRules{}.elasticity;

uint64_t divided_up(uint64_t value, uint64_t divisor) {
    return (value + divisor - 1) / divisor;
}

Status check_option_range(std::string_view option, uint64_t value, uint64_t least, uint64_t most) {
    if (value >= least && value <= most) return {};
    return fail(errc::init_invalid,
                fmt::format("{} {}: give a number from {} to {}", option, value, least, most));
}

Status check_demand(const Demand& demand, const chain::Genesis& genesis) {
    constexpr uint64_t rate_max = 10'000'000, payment_gas = 21'000, payment_bytes = 100;
    constexpr uint64_t delay_max_ms = 1000;  // time-outs adapt to no more
    TRY(check_option_range("--rate", demand.rate, 1, rate_max));
    TRY(check_option_range("--delay-ms", demand.delay_ms, 0, delay_max_ms));
    TRY(check_option_range("--transaction-gas", demand.transaction_gas, payment_gas,
                           genesis.transaction_gas_max));
    return check_option_range("--transaction-bytes", demand.transaction_bytes, payment_bytes,
                              chain::transaction_bytes_max);
}

uint64_t block_interval_ms(const chain::Genesis& genesis, uint64_t delay_ms) {
    // A leader gathers transactions for up to half of this. The rest is to sync and check a block.
    constexpr uint64_t work_ms = 20;
    if (genesis.traits().is_mined) return genesis.pow.interval_ms;
    if (!genesis.traits().leaders_take_turns) {
        constexpr uint64_t blocks_per_round_trip = 32;  // a leader sends them without waiting
        return work_ms + divided_up(2 * delay_ms, blocks_per_round_trip);
    }
    // With stakes, a leader also waits for the votes on the block before its own. The first leader
    // of an epoch waits until that block is final and certified.
    constexpr uint64_t delays_per_epoch = 3;
    return work_ms + (genesis.has_stakes() ? 2 : 1) * delay_ms +
           delays_per_epoch * delay_ms / genesis.bft.epoch_blocks;
}

uint64_t bytes_in_payload(const Demand& demand) {
    return demand.transaction_bytes + chain::payload_transaction_overhead_bytes;
}

Status check_reachable(const Demand& demand, const chain::Genesis& genesis, uint64_t interval_ms) {
    static_assert(chain::block_gas_max / 21'000 <= chain::payload_transactions_max);
    const uint64_t by_gas = chain::block_gas_max / demand.transaction_gas;
    const uint64_t by_bytes = chain::payload_bytes_max / bytes_in_payload(demand);
    const uint64_t rate_max = std::min(by_gas, by_bytes) / headroom * 1000 / interval_ms;
    if (demand.rate <= rate_max) return {};
    return fail(errc::init_rate_too_high,
                fmt::format("--rate {}: a block of at most {} every {} ms allows {} such "
                            "transactions a second. Lower --rate, {}",
                            demand.rate,
                            by_gas <= by_bytes ? fmt::format("{} gas", chain::block_gas_max)
                                               : fmt::format("{} bytes", chain::payload_bytes_max),
                            interval_ms, rate_max,
                            genesis.traits().is_mined
                                ? "or lower --interval-ms"
                                : "place the members closer together, or spread the accounts over "
                                  "several ledgers: docs/develop/parts.md"));
}

/// A transaction stays in the pool until it is executed: it travels to the leader, waits for a
/// block, and for three more messages.
Config::Mempool pool_for(const Demand& demand, uint64_t interval_ms) {
    const uint64_t stay_ms = 4 * demand.delay_ms + 2 * interval_ms;
    const uint64_t waiting = headroom * divided_up(demand.rate * stay_ms, 1000);
    Config::Mempool pool;
    pool.transactions_max = std::max(pool.transactions_max, waiting);
    pool.bytes_max = std::max(pool.bytes_max, waiting * bytes_in_payload(demand));
    return pool;
}

std::vector<std::string> capacity_warnings(const Demand& demand, const Capacity& capacity,
                                           const chain::Genesis& genesis) {
    constexpr uint64_t member_rate_max = 50'000;  // the computed ceiling in bench/stages.md
    std::vector<std::string> warnings;
    if (demand.rate > member_rate_max ||
        demand.rate * demand.transaction_gas > member_rate_max * Demand{}.transaction_gas)
        warnings.push_back(
            fmt::format("this load is more than {} token transfers a second, and every member "
                        "executes all of it: expect to need several ledgers, docs/develop/parts.md",
                        member_rate_max));
    if (genesis.traits().is_mined && capacity.worst_block_ms > capacity.block_interval_ms)
        warnings.emplace_back(
            "the worst block takes longer than the time between blocks, so any miner can make the "
            "other nodes fall behind; with proof of work, the limit cannot be changed later");
    return warnings;
}

}  // namespace

Result<Capacity> capacity_for(const Demand& demand, const chain::Genesis& genesis) {
    TRY(check_demand(demand, genesis));
    const uint64_t interval_ms = block_interval_ms(genesis, demand.delay_ms);
    TRY(check_reachable(demand, genesis, interval_ms));
    const uint64_t per_block = headroom * divided_up(demand.rate * interval_ms, 1000);
    const uint64_t bytes = bytes_in_payload(demand);
    const uint64_t gas_limit = std::max(genesis.gas_limit, per_block * demand.transaction_gas);
    const uint64_t receivers = std::max<size_t>(genesis.members.members.size(), 1) - 1;
    Capacity capacity{
        .block_interval_ms = interval_ms,
        .gas_limit = gas_limit,
        .payload_bytes_max = std::max(genesis.parameters.payload_bytes_max, per_block * bytes),
        .pool = pool_for(demand, interval_ms),
        .worst_block_ms = worst_block_ms(gas_limit),
        .upload_bits_per_second = demand.rate * bytes * 8 * receivers,
        .warnings = {}};
    capacity.warnings = capacity_warnings(demand, capacity, genesis);
    return capacity;
}

}  // namespace holdfast::app
