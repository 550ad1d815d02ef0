// The largest things that a ledger accepts: whatever execution can write must be read, sent and
// archived. Rules:
//
//   readable    each block's receipts can be read from the store
//   block-gas   no block or pool takes more gas than a node can execute, whatever was voted
#pragma once

#include "sim/combined/operator_actions.h"

namespace holdfast::sim {

/// Adds the contracts that `go_to_extremes` calls.
void add_greedy_contracts(chain::Genesis& genesis);

/// Checks the rules for each block of the ledger. Both must outlive the run.
void watch_extremes(LedgerSite& site, Script& script);

/// The operators vote for the largest blocks, and a user fills them while a member is down. It lets
/// the script wait.
void go_to_extremes(LedgerSite& site, OperatorActions& operator_actions, Script& script);

}  // namespace holdfast::sim
