// Raft and Paxos elect by seats and certify by weight, so the remaining members need both.
// Byzantine agreement only counts weight. On a private ledger, one member is enough.
#include "chain/members/tolerance.h"

#include <algorithm>

namespace holdfast::chain {
namespace {

/// Members that fail together, by seats and by weight; the greatest first.
struct Groups {
    std::vector<uint64_t> weights, seats;
};

Groups groups_of(const MemberSet& members, const Zones& zones) {
    std::map<std::string, std::pair<uint64_t, uint64_t>> named;
    Groups groups;
    for (const Member& member : members.members) {
        const auto zone = zones.find(member.id);
        if (zone != zones.end()) {
            named[zone->second].first += member.weight;
            ++named[zone->second].second;
        } else {
            groups.weights.push_back(member.weight);
            groups.seats.push_back(1);
        }
    }
    for (const auto& [name, zone] : named) {
        groups.weights.push_back(zone.first);
        groups.seats.push_back(zone.second);
    }
    std::ranges::sort(groups.weights, std::greater<>());
    std::ranges::sort(groups.seats, std::greater<>());
    return groups;
}

/// Whether the remaining members can decide and certify.
bool is_live_without(uint64_t weight, uint64_t seats, const MemberSet& members, EngineKind engine) {
    const uint64_t total = members.total_weight(), all_seats = members.members.size();
    if (engine == EngineKind::hosted) return weight < total;  // one orders nothing for another
    const bool has_seats = engine == EngineKind::bft || (all_seats - seats) * 2 > all_seats;
    return has_seats && is_quorum(total - weight, total, quorum_rule_of(engine));
}

}  // namespace

Tolerance tolerance_of(const MemberSet& members, EngineKind engine, const Zones& zones) {
    const Groups groups = groups_of(members, zones);
    Tolerance result;
    uint64_t gone = 0, seats_gone = 0;
    for (size_t count = 1; count <= groups.weights.size(); ++count) {
        gone += groups.weights[count - 1];
        seats_gone += groups.seats[count - 1];
        if (is_live_without(gone, seats_gone, members, engine)) result.failing = count;
        if (engine == EngineKind::bft && gone * 3 < members.total_weight()) result.lying = count;
    }
    return result;
}

size_t missing_members_max(const MemberSet& members, EngineKind engine) {
    const Groups groups = groups_of(members, {});
    uint64_t gone = 0;
    size_t count = 0;
    for (auto weight = groups.weights.rbegin(); weight != groups.weights.rend(); ++weight) {
        gone += *weight;
        if (!is_live_without(gone, count + 1, members, engine)) break;
        ++count;
    }
    return count;
}

bool is_live_without(const std::set<NodeId>& gone, const MemberSet& members, EngineKind engine) {
    uint64_t weight = 0, seats = 0;
    for (const Member& member : members.members) {
        if (!gone.contains(member.id)) continue;
        weight += member.weight;
        ++seats;
    }
    return is_live_without(weight, seats, members, engine);
}

size_t count_zones(const MemberSet& members, const Zones& zones) {
    return groups_of(members, zones).weights.size();
}

}  // namespace holdfast::chain
