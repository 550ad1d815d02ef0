// Checks a vote for newer rules, above all which nodes know them, by their own reports.
#pragma once

#include "app/proposals/ledger_client.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc rules_unknown{"rules.unknown"};    ///< unknown to this program, or to members
inline constexpr Errc rules_by_work{"rules.by_work"};    ///< blocks vote, not operators
inline constexpr Errc rules_in_force{"rules.in_force"};  ///< these or newer ones apply
inline constexpr Errc rules_not_enough{"rules.not_enough"};      ///< too few approvals
inline constexpr Errc rules_bad_approval{"rules.bad_approval"};  ///< wrong text or signer
}  // namespace errc

/// Errors: errc::rules_unknown from the first release, rpc.*.
Result<RulesResponse> fetch_rules(RpcClient& client);
Result<chain::Genesis> fetch_genesis_of(RpcClient& client);
/// Whether operators can vote for these rules. Errors: errc::rules_unknown, errc::rules_in_force,
/// errc::rules_by_work, rpc.*.
Status check_adoptable(const LedgerClient& client, chain::RuleSet rules);

/// Nodes that do not know the rules stop at the first
/// block under them, so each must be named in `without`. The others must be a quorum. Otherwise the
/// old nodes might continue under the old rules, and what they acknowledged would be rolled back
/// after their upgrade. Errors: errc::rules_unknown.
Status check_rules_known(const std::vector<RulesResponse::Node>& nodes,
                         const chain::MemberSet& members, chain::QuorumRule quorum,
                         chain::RuleSet rules, const std::vector<uint64_t>& without);
Status check_rules_known(const LedgerClient& client, chain::RuleSet rules,
                         const std::vector<uint64_t>& without);

/// A warning before the vote: lists the contracts of genesis that do not run under the current
/// rules, but will under the new ones. Empty: none.
std::string activated_contracts(const chain::Genesis& genesis, chain::RuleSet now,
                                chain::RuleSet next);

}  // namespace holdfast::app
