// The initial state of a ledger.
#pragma once

#include "chain/genesis/genesis.h"
#include "env/state_store.h"
#include "ledger/state/host.h"
#include "ledger/state/rules.h"

namespace holdfast::ledger {

/// Deletes what an interrupted creation left, perhaps with another genesis.
void erase_leftovers(env::StateStore& store);

/// Writes the accounts of genesis, which can be a million, into a store without a ledger, in
/// batches of bounded size. If genesis names imported accounts, these stay. `last` gets the native
/// contracts and the members. The caller adds the records that make the store a ledger: after a
/// crash before that, all is done again. Returns the state root.
Hash32 put_first_state(env::StateStore& store, const chain::Genesis& genesis, const Rules& rules,
                       const BlockContext& block, env::Batch& last);

}  // namespace holdfast::ledger
