// Compares the terms with and without the decision, wherever either changes.
#include "ledger/contracts/governance/decision_risks.h"

#include <algorithm>

namespace holdfast::ledger {

DecisionRisks harm_of(const chain::ChainParams& first, const std::vector<Decision>& earlier,
                      const Decision& decision, chain::EngineKind engine) {
    std::vector<Decision> all = earlier;
    all.push_back(decision);
    DecisionRisks harm;
    for (const Decision& one : all) {
        if (one.from < decision.from) continue;
        const chain::ChainParams without = terms_at(first, earlier, one.from, engine);
        const chain::ChainParams with = terms_at(first, all, one.from, engine);
        if (harm.excesses.empty()) harm.excesses = chain::new_excesses(without, with, engine);
        if (const U256 fee = chain::idle_base_fee(with.fees);
            fee > chain::idle_base_fee(without.fees))
            harm.raised_fee = std::max(harm.raised_fee, fee);
    }
    return harm;
}

}  // namespace holdfast::ledger
