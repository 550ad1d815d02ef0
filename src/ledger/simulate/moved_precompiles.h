// Precompiled contracts in a simulation: moved to other addresses, or replaced by code.
#pragma once

#include "evm/precompiles.h"
#include "ledger/simulate/simulate.h"
#include "ledger/state/rules.h"

namespace holdfast::ledger {

/// The order of `overrides` has no effect: if two move to one address, the one from the higher
/// address wins. Errors: errc::not_a_precompile, moved_onto_itself, moved_onto_override.
Result<evm::MovedPrecompiles> move_precompiles(const std::vector<AccountOverride>& overrides,
                                               const Rules& rules);

}  // namespace holdfast::ledger
