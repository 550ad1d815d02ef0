// The members of a private ledger, as its posts depend on them.
#pragma once

#include "ledger/ledger_view.h"
#include "private/sealing/group.h"

namespace holdfast::group {

/// The group after that block. Null: this node has not executed the block.
std::optional<sealing::Group> group_after(const ledger::LedgerView& reader, Height height);
std::optional<chain::RuleSet> rules_after(const ledger::LedgerView& reader, Height height);

/// Whether any block above this height has a certificate. The next block need not have one, since
/// it may lack the signature of a member that has left.
bool is_confirmed(const ledger::LedgerView& reader, Height height);

}  // namespace holdfast::group
