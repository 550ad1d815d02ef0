// The node's own texts may name files, devices, addresses and members, so none is copied.
#include "node/shared/public_status.h"

#include <array>

namespace holdfast::node {
namespace {

Availability availability_of(const NodeStatus& status) {
    if (is_blank(status)) return Availability::overloaded;
    if (status.state == NodeState::stopped) return Availability::stopped;
    if (status.state == NodeState::syncing) return Availability::catching_up;
    if (status.is_ready) return Availability::ready;
    if (status.phase == Phase::starting) return Availability::starting;
    return status.has_quorum ? Availability::not_ready : Availability::no_quorum;
}

std::string public_reason(Availability availability, const std::string& stop_error) {
    if (availability == Availability::stopped) return stop_error;
    constexpr auto reasons = std::to_array<std::string_view>(
        {"", "starting", "catching up", "no quorum", "node.overloaded", "", "not ready"});
    static_assert(reasons.size() == static_cast<size_t>(Availability::not_ready) + 1);
    return std::string(reasons[static_cast<size_t>(availability)]);
}

}  // namespace

PublicStatus public_part_of(const NodeStatus& status) {
    const Availability availability = availability_of(status);
    PublicStatus part{.availability = availability,
                      .reason = public_reason(availability, status.stop_error),
                      .sheds = status.sheds,
                      .facts = std::nullopt};
    if (is_blank(status)) return part;
    part.facts =
        PublicStatus::Facts{.self = status.self,
                            .engine = status.engine,
                            .role = status.agreement.role,
                            .state = status.state,
                            .is_member = status.is_member,
                            .is_observer = status.is_observer,
                            .has_quorum = status.has_quorum,
                            .view = status.agreement.view,
                            .leader = status.agreement.leader,
                            .head = status.head,
                            .final = status.agreement.final,
                            .certified = status.certified,
                            .sync_target = status.sync_target,
                            .head_hash = status.head_hash,
                            .head_time_ms = status.head_time_ms,
                            .head_age_ms = status.head_age_ms,
                            .clock_ms = status.clock_ms,
                            .mines = status.work && status.work->mines,
                            .hashes_per_second = status.work ? status.work->hashes_per_second : 0};
    return part;
}

}  // namespace holdfast::node
