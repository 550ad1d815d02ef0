// Blocks of calls that change nothing, each on the state after the one before: eth_simulateV1.
#pragma once

#include "chain/receipt.h"
#include "ledger/simulate/simulate.h"

namespace holdfast::ledger {

namespace errc {
inline constexpr Errc simulated_numbers{"simulation.block_numbers"};  ///< not ascending
inline constexpr Errc simulated_times{"simulation.block_times"};      ///< not ascending
inline constexpr Errc too_many_simulated{"simulation.too_many_blocks"};
}  // namespace errc

inline constexpr uint64_t simulated_blocks_max = 256;  ///< including those that fill gaps

/// A transaction without a signature. Fields that it does not name are filled in before it runs.
struct SimulatedTransaction {
    Address from;
    chain::Transaction transaction;
    bool names_nonce = false, names_gas = false;
};
struct BlockToSimulate {
    BlockOverride block;
    std::vector<AccountOverride> accounts;  ///< before its first transaction
    std::vector<SimulatedTransaction> transactions;
};
struct SimulationRules {
    /// Nonces and fees must be valid, as in a block. Otherwise they are checked only if named.
    bool validates = false;
    /// Each payment emits a log, as if money were a token. [EIP-7528]
    bool logs_payments = false;
    uint64_t gas_max = 0;  ///< for all blocks together
};

struct SimulatedLog {
    chain::Log log;
    uint64_t number = 0;  ///< in the block; reverted logs are counted too
};
struct SimulatedResult {
    bool success = false;
    bool reverted = false;    ///< otherwise `halted` has the reason
    std::string_view halted;  ///< evm::words_for
    Bytes output;
    uint64_t gas_used = 0;
    uint64_t gas_most = 0;  ///< before refunds
    std::vector<SimulatedLog> logs;
};
struct SimulatedBlock {
    /// The state root is zero, because the block will never exist. It is computed only for imported
    /// chains.
    chain::Block block;
    size_t header_fields = 0;  ///< in an imported chain, old headers are shorter
    std::vector<SimulatedResult> results;
};

/// Runs the blocks on the state after `height`. Errors: those above, errc::unknown_height, those of
/// overrides; and transaction.*, with geth's text as detail, for a transaction that no block could
/// contain.
Result<std::vector<SimulatedBlock>> simulate_blocks(const LedgerView& reader,
                                                    const chain::Genesis& genesis, Height height,
                                                    std::vector<BlockToSimulate> blocks,
                                                    const SimulationRules& rules);

}  // namespace holdfast::ledger
