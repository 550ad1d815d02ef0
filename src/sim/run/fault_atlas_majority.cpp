// Majorities of voters with undamaged journals.
#include "sim/run/fault_atlas_majority.h"

#include "chain/members/certificate.h"
#include "ledger/ledger_view.h"

namespace holdfast::sim {

bool MajorityFaultAtlas::intact(const consensus::Seat& seat) const {
    const auto at = machines_.find(seat.id);
    if (at == machines_.end() || damaged_.contains(seat.id)) return false;
    const Machine& machine = *at->second;
    return seat.incarnation == 0 ? machine.journals_lost() == 0
                                 : seat.incarnation == machine.incarnation();
}

bool MajorityFaultAtlas::enough(const Seats& seats, const std::set<NodeId>& nodes) const {
    const auto there = std::ranges::count_if(seats, [&](const consensus::Seat& seat) {
        return nodes.contains(seat.id) && intact(seat);
    });
    return 2 * static_cast<size_t>(there) > seats.size();
}

// The leader waits for the certificate of a change of members, but its followers do not. If no node
// had the certificate, the leader was too early, and nothing excuses that.
std::string MajorityFaultAtlas::lost_certificate(const std::set<NodeId>& nodes) const {
    const auto reader = [this](NodeId id) {
        return ledger::reader_at_head(machines_.at(id)->store_disk());
    };
    const auto certified = [&reader](NodeId id) { return reader(id).certified(); };
    const NodeId best = std::ranges::max(nodes, {}, certified);
    const auto attesting = reader(best).members(certified(best));
    const auto has_the_change = [&](const auto& other) {
        const NodeId id = other.first;
        return certified(id) > certified(best) && reader(id).members(certified(id)) != attesting;
    };
    if (!attesting || std::ranges::none_of(machines_, has_the_change)) return {};
    uint64_t weight = 0;
    for (const chain::Member& member : attesting->members)
        if (nodes.contains(member.id)) weight += member.weight;
    return chain::is_quorum(weight, attesting->total_weight(), chain::QuorumRule::majority)
               ? ""
               : "only nodes that stay away have the certificate of a change of members";
}

void MajorityFaultAtlas::forget_healed() {
    std::erase_if(damaged_, [this](const auto& item) {
        const auto& [id, boot] = item;
        const Machine& machine = *machines_.at(id);
        return machine.boots() > boot && votes(machine);
    });
}

void MajorityFaultAtlas::damaged(NodeId node) {
    damaged_[node] = machines_.at(node)->boots();
}

std::string MajorityFaultAtlas::forbids_damage(NodeId node) {
    forget_healed();
    if (damaged_.contains(node)) return "it is damaged already";
    if (!settled()) return "the membership is changing";
    const Seats now = voters();
    if (consensus::find_seat(now, node) == nullptr) return {};
    std::set<NodeId> others;
    for (const auto& [id, machine] : machines_)
        if (id != node) others.insert(id);
    return enough(now, others) ? "" : "it has one of the last good copies";
}

std::string MajorityFaultAtlas::forbids_change(FaultKind kind, NodeId node) {
    forget_healed();
    if (!damaged_.empty()) return "a journal is damaged";
    if (!settled()) return "the membership is changing";
    const Seats now = voters();
    const bool member = consensus::find_seat(now, node) != nullptr;
    if (kind == FaultKind::add_member) return member ? "it is a member already" : "";
    if (!member) return "it is no member";
    const size_t least = std::max<size_t>(2, plan_.nodes - 1);
    return now.size() <= least ? "too few members would be left" : "";
}

}  // namespace holdfast::sim
