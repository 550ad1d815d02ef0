// Parameters that the members can change by a vote: how a node reports them, and how people type
// them.
#pragma once

#include <boost/json/value.hpp>

#include "app/client/contract_client.h"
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

}  // namespace holdfast::app
