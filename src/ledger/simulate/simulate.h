// Calls that change nothing: eth_call and eth_estimateGas, and the precompiled contracts in them.
#pragma once

#include <functional>

#include "chain/genesis/genesis.h"
#include "chain/receipt.h"
#include "chain/transactions/transaction.h"
#include "evm/precompiles.h"
#include "ledger/ledger_view.h"
#include "ledger/overrides.h"
#include "ledger/state/rules.h"

namespace holdfast::evm {

class Tracer;
}

namespace holdfast::ledger {

class JournaledState;
class StateSource;

namespace errc {
/// Native contracts rely on their own state.
inline constexpr Errc override_native{"ledger.override_native"};
inline constexpr Errc not_a_precompile{"ledger.not_a_precompile"};  ///< it cannot be moved
inline constexpr Errc moved_onto_itself{"ledger.moved_onto_itself"};
/// A precompiled contract would move to an overridden account.
inline constexpr Errc moved_onto_override{"ledger.moved_onto_override"};
}  // namespace errc

/// A call of eth_call or eth_estimateGas.
struct Call {
    Address from;
    std::optional<Address> to;
    uint64_t gas_limit = 0;  ///< 0: the block's limit
    U256 value;
    Bytes data;
    std::vector<AccountOverride> overrides;
    BlockOverride block;
    U256 gas_price;  ///< visible to the code, but not paid
    std::vector<chain::AccessListEntry> access_list;
    std::vector<chain::Authorization> authorizations;
    /// For a block to come: unless `block` names its beneficiary, any member may be that.
    bool is_estimate = false;
};
struct CallResult {
    bool success = false;
    Bytes output;  ///< return data, or the revert data
    uint64_t gas_used = 0;
    uint64_t gas_most = 0;  ///< before refunds
    std::vector<chain::Log> logs;
    std::string_view halted;  ///< the reason, if it neither ended nor reverted: evm::words_for
    std::vector<chain::AccessListEntry> accessed;
};

/// Called after a transaction, with its changes and the state before it.
using StateDiffHook = std::function<void(const JournaledState& state, StateSource& before)>;

/// Runs a call on the state after `height`, without changing it. Errors: errc::unknown_height,
/// override_too_large, override_native, those of move_precompiles, insufficient_funds,
/// transaction.gas_below_intrinsic; code_not_supported under rules without contracts.
Result<CallResult> simulate(const LedgerView& reader, const chain::Genesis& genesis, Height height,
                            const Call& call, evm::Tracer* tracer = nullptr,
                            const StateDiffHook& look = {});

/// Precompiled contracts in a simulation: moved to other addresses, or replaced by code.
/// The order of `overrides` has no effect: if two move to one address, the one from the higher
/// address wins. Errors: errc::not_a_precompile, moved_onto_itself, moved_onto_override.
Result<evm::MovedPrecompiles> move_precompiles(const std::vector<AccountOverride>& overrides,
                                               const Rules& rules);

}  // namespace holdfast::ledger
