// The rules and parameters of a block, from genesis and from all votes before it.
#pragma once

#include "ledger/contracts/governance/parameters.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

/// Decisions of the parameters contract, as of the reader's head.
std::vector<Decision> decisions(const LedgerView& reader);
/// The parameters of block `height`, which may be above the head.
chain::ChainParams terms_at(const LedgerView& reader, const chain::Genesis& genesis, Height height);
/// The genesis with these parameters.
chain::Genesis genesis_at(const LedgerView& reader, const chain::Genesis& genesis, Height height);
/// `genesis` may have the parameters of the block after the head: then the decisions need not be
/// read again for it.
Rules rules_at(const LedgerView& reader, const chain::Genesis& genesis, Height height);

}  // namespace holdfast::ledger
