// Which lies the ledger has already punished. Reads the state, and does not change it.
#pragma once

#include "chain/members/statement.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// An accusation of the same lie has been executed, so another one would only cost gas.
bool was_proven(const LedgerView& reader, const chain::Evidence& evidence);

}  // namespace holdfast::ledger
