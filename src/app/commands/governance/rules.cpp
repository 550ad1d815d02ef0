// Only nodes that an operator names may be left out, and the others must be a quorum.
#include "app/commands/governance/rules.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace holdfast::app {

Status check_rules_known(const boost::json::value& nodes, const chain::MemberSet& members,
                         chain::QuorumRule quorum, chain::RuleSet rules,
                         const std::vector<uint64_t>& without) {
    std::vector<uint64_t> behind, unnamed;
    uint64_t weight = 0;
    for (const boost::json::value& node : nodes.at("members").as_array()) {
        const auto id = node.at("id").to_number<uint64_t>();
        const boost::json::value& known = node.at("known");
        const chain::Member* member = members.find(NodeId(id));
        if (member != nullptr && member->weight == 0) continue;
        if (!known.is_null() && known.to_number<uint64_t>() >= rules.number) {
            weight += member == nullptr ? 0 : member->weight;
            continue;
        }
        behind.push_back(id);
        if (std::ranges::find(without, id) == without.end()) unnamed.push_back(id);
    }
    if (!chain::is_quorum(weight, members.total_weight(), quorum))
        return fail(
            errc::rules_unknown,
            fmt::format(
                "these nodes have not reported that they know rules {}: {}; the others are not a "
                "quorum, so the ledger would stop: first upgrade or start more of them",
                rules.number, fmt::join(behind, ", ")));
    if (unnamed.empty()) return {};
    return fail(errc::rules_unknown,
                fmt::format("these nodes have not reported that they know rules {}: {}; upgrade or "
                            "start them, or leave out each with --without ID",
                            rules.number, fmt::join(unnamed, ", ")));
}

std::string activated_contracts(const chain::Genesis& genesis, chain::RuleSet now,
                                chain::RuleSet next) {
    if (now.runs_contracts() || !next.runs_contracts()) return {};
    std::string names;
    for (const auto& [address, account] : genesis.alloc)
        if (!account.code.empty()) names.append("  ").append(to_hex0x(address.view())).append("\n");
    if (names.empty()) return {};
    return "These accounts of genesis have code, which runs under the new rules:\n" + names;
}

std::string risk_under(chain::RuleSet now) {
    if (now.credits_only_commits()) return {};
    if (now.verifies_each_source())
        return fmt::format(
            "under rules {}, a linked ledger's restart from a backup can create money unnoticed"
            "{}",
            now.number, now.changes_parameters() ? ", and a vote can stop the ledger" : "");
    const std::string_view links =
        now.links_ledgers()
            ? "a third ledger can make this one credit money that was never sent, and "
            : "";
    return fmt::format(
        "under rules {}, {}a member with stakes can lose its seat because of a restart", now.number,
        links);
}

}  // namespace holdfast::app
