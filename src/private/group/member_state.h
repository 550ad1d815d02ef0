// The members of a private ledger, as its posts depend on them.
#pragma once

#include "ledger/ledger_view.h"
#include "private/sealing/group.h"

namespace holdfast::group {

/// After that block. Null: this node has not executed it.
std::optional<sealing::Group> group_after(const ledger::LedgerView& reader, Height height);
std::optional<chain::RuleSet> rules_after(const ledger::LedgerView& reader, Height height);

/// Whether members have signed a later block than that. The ones in between may lack the signature
/// of a member that has left.
bool is_confirmed(const ledger::LedgerView& reader, Height height);

}  // namespace holdfast::group
