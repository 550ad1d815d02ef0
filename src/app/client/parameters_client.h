// Parameters that the members can change by a vote: how a node reports them, and how people type
// them.
#pragma once

#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "app/client/contract_client.h"
#include "app/client/responses.h"
#include "ledger/contracts/governance/parameters.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc parameters_invalid{"parameters.invalid"};  ///< the name or the value
inline constexpr Errc parameters_fixed{"parameters.fixed"};      ///< no vote can change any
}  // namespace errc

/// What holds now and what comes, for people. Only what votes have changed, or everything.
std::string parameters_text(const ParametersResponse& response, bool is_all);

/// `typed` has the form NAME=VALUE. Errors: errc::parameters_invalid.
Result<std::vector<chain::NamedValue>> typed_parameters(const std::vector<std::string>& typed,
                                                        chain::EngineKind engine);

// What parameters mean for people: prices in ether, and pauses in seconds.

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

/// `what`, in the plural, has contracts for that fork. Errors: errc::parameters_invalid.
Status check_evm(const ParametersResponse& response, chain::Revision needed, std::string_view what);

}  // namespace holdfast::app
