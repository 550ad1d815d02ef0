// Checks which nodes know newer rules, by their own reports.
#pragma once

#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "chain/genesis/genesis.h"
#include "chain/members/certificate.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc rules_unknown{"rules.unknown"};  ///< unknown to this program, or to members
}  // namespace errc

/// `nodes` is the answer of holdfast_rules. Nodes that do not know the rules stop at the first
/// block under them, so each must be named in `without`. The others must be a quorum. Otherwise the
/// old nodes might continue under the old rules, and what they acknowledged would be rolled back
/// after their upgrade. Errors: errc::rules_unknown.
Status check_rules_known(const boost::json::value& nodes, const chain::MemberSet& members,
                         chain::QuorumRule quorum, chain::RuleSet rules,
                         const std::vector<uint64_t>& without);

/// A warning before the vote: lists the contracts of genesis that do not run under the current
/// rules, but will under the new ones. Empty: none.
std::string activated_contracts(const chain::Genesis& genesis, chain::RuleSet now,
                                chain::RuleSet next);

/// A risk of the current rules that the newest rules remove. Empty: none.
std::string risk_under(chain::RuleSet now);

}  // namespace holdfast::app
