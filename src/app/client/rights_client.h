// Reads the rights contract.
#pragma once

#include "app/client/contract_client.h"
#include "ledger/contracts/governance/rights.h"
#include "ledger/contracts/stamp.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc rights_argument{"rights.argument"};  ///< invalid for this ledger
inline constexpr Errc no_rights{"rights.unknown"};  ///< the ledger's rules are older than roles
}  // namespace errc

struct RightsSettings {
    ledger::RightsRules rules;
    uint64_t administrators = 0, listed = 0;
    uint64_t decision = 0;  ///< number of the operators' last decision
};
/// Errors: errc::no_rights.
Result<RightsSettings> fetch_rights(RpcClient& client);

struct RightsHolder {
    Address account;
    ledger::Roles roles = 0;
    uint64_t own_gas = 0;
};
/// All accounts that ever had a role or a quota of their own.
Result<std::vector<RightsHolder>> fetch_holders(RpcClient& client, uint64_t listed);

/// Computes a stamp, which may take seconds. Errors: errc::rights_argument if the ledger accepts no
/// stamps.
Result<chain::AccessListEntry> make_stamp(RpcClient& client, const ledger::StampInput& what,
                                          uint64_t gas_limit);

std::vector<std::string> names_of(ledger::Roles roles);
/// Errors: errc::rights_argument.
Result<ledger::Roles> typed_roles(const std::vector<std::string>& names);

}  // namespace holdfast::app
