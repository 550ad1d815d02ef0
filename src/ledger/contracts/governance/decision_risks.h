// What a decision about parameters would make worse, in any block from its first on. The contract
// asks this under rules 8, and commands under all rules.
#pragma once

#include "chain/genesis/terms.h"
#include "ledger/contracts/governance/parameters.h"

namespace holdfast::ledger {

struct DecisionRisks {
    std::vector<chain::LimitViolation> excesses;  ///< of one block that has any
    U256 raised_fee;  ///< the highest lasting fee that it causes; 0: none
};
/// `earlier` are the decisions so far, and `first` the terms before them.
DecisionRisks harm_of(const chain::ChainParams& first, const std::vector<Decision>& earlier,
                      const Decision& decision, chain::EngineKind engine);

}  // namespace holdfast::ledger
