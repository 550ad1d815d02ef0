// Executes a change on a scratch copy of the state, as if the next block decided it.
#pragma once

#include "chain/proposals/change.h"
#include "chain/proposals/effects.h"
#include "ledger/ledger_view.h"

namespace holdfast::ledger {

struct Trial {
    /// Why the change is not possible, in the words of the contracts. Empty if it is.
    std::string refusal;
    /// Both include the changes of members that are decided, but not in force yet.
    chain::LedgerEffects before, after;
    std::vector<std::string> warnings;
    /// The parameters that the change sets.
    struct Parameter {
        std::string name;
        U256 before, after;
    };
    std::vector<Parameter> parameters;
};
/// Under all rules. For parameters, it also tries the decision that would take them back.
Trial try_change(const LedgerView& reader, const chain::Genesis& genesis,
                 const chain::ProposedChange& change);

}  // namespace holdfast::ledger
