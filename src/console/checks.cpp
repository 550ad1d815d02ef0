// A check is left out if this node does not know the answer.
#include "console/checks.h"

#include <cstdlib>

#include "console/format.h"

namespace holdfast::console {
namespace {

std::optional<Check> clocks_check(const Overview& overview, const Texts& texts) {
    uint64_t apart_ms = 0, known = 0;
    std::vector<NodeId> wrong;
    for (const MemberView& member : overview.members) {
        if (member.absence || !member.machine_report) continue;
        ++known;
        apart_ms = std::max(apart_ms,
                            static_cast<uint64_t>(std::abs(member.machine_report->clock_ahead_ms)));
        if (is_clock_wrong(member.machine_report->clock_ahead_ms)) wrong.push_back(member.id);
    }
    if (!overview.is_watching || known < 2) return std::nullopt;
    return Check{texts.translate("check.clocks"),
                 wrong.empty() ? texts.translate("check.clocks.well",
                                                 {grouped(std::max<uint64_t>(apart_ms, 1))})
                               : texts.translate("check.clocks.wrong", {texts.list(wrong)}),
                 wrong.empty()};
}

Check rules_check(const node::NodeStatus& status, const Texts& texts) {
    const std::string in_force = std::to_string(status.rules.number);
    std::vector<NodeId> older;
    for (const auto& [id, rules] : status.peers_know)
        if (rules < status.newest_rules) older.push_back(id);
    const std::string newest = std::to_string(status.newest_rules.number);
    return {texts.translate("check.rules"),
            status.rules >= status.newest_rules ? texts.translate("check.rules.newest", {in_force})
            : older.empty()
                ? texts.translate("check.rules.newer", {in_force, newest})
                : texts.translate("check.rules.unknown", {in_force, newest, texts.list(older)})};
}

Check lies_check(const std::map<NodeId, uint64_t>& lies, const Texts& texts) {
    std::vector<NodeId> dishonest;
    for (const auto& [id, count] : lies)
        if (count != 0) dishonest.push_back(id);
    return {texts.translate("check.lies"),
            dishonest.empty() ? texts.translate("check.lies.none")
                              : texts.translate("check.lies.some", {texts.list(dishonest)}),
            dishonest.empty()};
}

Check archive_check(const node::ArchiveStatus& archive, const Texts& texts) {
    return {texts.translate("check.archive"),
            archive.out_of_reach != 0
                ? texts.translate("check.archive.lost", {grouped(archive.out_of_reach)})
            : archive.at_risk != 0
                ? texts.translate("check.archive.risk", {grouped(archive.at_risk)})
                : texts.translate("check.archive.well", {grouped(archive.upto.value)}),
            archive.out_of_reach + archive.at_risk == 0};
}

}  // namespace

std::vector<Check> checks_of(const Overview& overview, const node::NodeStatus& status,
                             const std::map<NodeId, uint64_t>& lies, const Texts& texts) {
    std::vector<Check> all{
        {texts.translate("check.executed"),
         texts.translate("check.executed.count", {grouped(status.counters.transactions_executed)})},
        {texts.translate("check.waiting"), grouped(status.pending_transactions)}};
    if (auto clocks = clocks_check(overview, texts)) all.push_back(std::move(*clocks));
    all.push_back(rules_check(status, texts));
    if (!lies.empty()) all.push_back(lies_check(lies, texts));
    if (status.archive.ranges != 0 && !status.is_observer)
        all.push_back(archive_check(status.archive, texts));
    return all;
}

}  // namespace holdfast::console
