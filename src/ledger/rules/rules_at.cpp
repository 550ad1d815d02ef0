// On most ledgers, this reads a single slot: there are no decisions about parameters.
#include "ledger/rules/rules_at.h"

#include "ledger/recovery/recoveries.h"
#include "ledger/rules/rules_vote.h"
#include "ledger/state/meta.h"
#include "ledger/validators_slots.h"

namespace holdfast::ledger {

std::vector<Decision> decisions(const LedgerView& reader) {
    // A development network that continues another ledger is none of its members.
    if (is_forked(reader.view())) return {};
    return read_decisions(slots_of(reader, parameters_address()));
}

chain::ChainParams terms_at(const LedgerView& reader, const chain::Genesis& genesis,
                            Height height) {
    return terms_at(chain::first_terms(genesis), decisions(reader), height, genesis.engine);
}

chain::Genesis genesis_at(const LedgerView& reader, const chain::Genesis& genesis, Height height) {
    const chain::ChainParams terms = terms_at(reader, genesis, height);
    return terms == chain::terms_of(genesis) ? genesis : chain::with_terms(genesis, terms);
}

Rules rules_at(const LedgerView& reader, const chain::Genesis& genesis, Height height) {
    Rules rules = rules_of(genesis, reader.genesis());
    rules.genesis = chain::instance_at(recoveries(reader.view()), height, reader.genesis());
    rules.set = rules_after(height.previous(), reader, genesis);
    if (height > reader.head()) return rules;
    const chain::ChainParams terms = terms_at(reader, genesis, height);
    rules.parameters = terms.parameters;
    rules.transaction_gas_max = terms.transaction_gas_max;
    return rules;
}

}  // namespace holdfast::ledger
