// Accounts of another network, as its client exports them: the genesis file of geth or Besu, or
// geth's dump of a state, as one object or with a line for each account.
#pragma once

#include <filesystem>

#include "app/config/first_store.h"
#include "chain/genesis/genesis_diagnostics.h"
#include "ledger/first_state.h"

namespace holdfast::app {

/// If the file has a state root, the accounts must match it. For a new ledger, the file must
/// have accounts, and pass the checks of state_file.cpp. For a running one it need not: nodes that
/// join later need the same accounts, even wrong ones. Errors: errc genesis.*.
Result<ImportedState> import_state_file(const std::filesystem::path& file, env::StateStore& store,
                                        chain::LedgerAge age = chain::LedgerAge::runs);

}  // namespace holdfast::app
