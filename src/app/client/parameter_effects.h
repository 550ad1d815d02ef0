// What parameters mean for people: prices in ether, and pauses in seconds.
#pragma once

#include <string>
#include <vector>

#include "app/client/responses.h"
#include "ledger/contracts/governance/parameters.h"

namespace holdfast::app {

/// The terms of the next block, and the decisions for later ones.
struct LedgerTerms {
    chain::ChainParams now;
    std::vector<ledger::Decision> later;
};
/// Leaves out parameters that this program does not know. Errors: errc::rpc_malformed.
Result<LedgerTerms> ledger_terms(const ParametersResponse& response, chain::EngineKind engine);

/// The time to execute a block that is full of the slowest calls, on a slow processor.
uint64_t worst_block_ms(uint64_t gas_limit);

/// One line for each effect that differs.
std::string effects_text(const chain::ChainParams& before, const chain::ChainParams& after,
                         chain::EngineKind engine, chain::RuleSet rules);

}  // namespace holdfast::app
