// The part of a block's seal that depends on its transactions and receipts, and not on the state.
#pragma once

#include "base/workers.h"
#include "chain/receipt.h"
#include "env/state_store.h"

namespace holdfast::ledger {

/// Sets the blooms of the receipts. In the header, sets the bloom and the roots of transactions and
/// receipts, and reads only the number. Appends the records that do not need the block's hash.
/// `hides_logs`: see chain::hide_logs.
void seal_contents(chain::Block& block, std::vector<chain::Receipt>& receipts, bool hides_logs,
                   env::Batch& batch, Workers& workers);

}  // namespace holdfast::ledger
