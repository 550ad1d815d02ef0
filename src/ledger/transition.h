// The effect of one transaction on the state: fees, nonce, value, the call. Pure: the same state
// and transaction give the same receipt or refusal on every node.
#pragma once

#include "ledger/contracts/contract.h"
#include "ledger/ledger.h"
#include "ledger/machine.h"
#include "ledger/state/journaled_state.h"

namespace holdfast::ledger {

/// A refusal leaves the state unchanged.
struct Refusal {
    Error reason;
    bool may_fit_later = false;
};

struct Applied {
    bool success = false;
    uint64_t gas_used = 0;
    U256 burnt;  ///< the base fee, and the balances of contracts that destroyed themselves
    std::vector<chain::Log> logs;
    std::optional<Bytes> revert_data = {};  ///< null: it has not reverted, but may have failed
};

/// Whether a call to `to` can run if contracts are off. Errors: errc::code_not_supported.
Status check_target(Host& host, const std::optional<Address>& to, const Rules& rules);
/// Moves the value and runs the native contract at `to`. On failure, the state is unchanged.
RunResult run_call(Host& host, const Address& from, const Address& to, const U256& value,
                   ByteView data, uint64_t gas, const Rules& rules);

/// What happens before the first transaction of a block. `recoveries`: all of the ledger, or at
/// least those right before this block.
void begin_block(JournaledState& state, const chain::Header& header, const Rules& rules,
                 const chain::Recoveries& recoveries);
/// The same without `keep_parent_hash`.
void begin_native_contracts(JournaledState& state, Height height, const Rules& rules,
                            const chain::Recoveries& recoveries);
/// `gas_left`: the block's remaining gas.
std::expected<Applied, Refusal> apply_transaction(JournaledState& state,
                                                  const chain::RecoveredTransaction& recovered,
                                                  uint64_t gas_left, const Rules& rules,
                                                  const EvmContext& machine);

/// The same without checks: the simulation has already checked that the sender can pay at this
/// price, and that the gas covers the cost before the call.
Applied execute_transaction(JournaledState& state, const chain::RecoveredTransaction& recovered,
                            const U256& price, const Rules& rules, const EvmContext& machine);

}  // namespace holdfast::ledger
