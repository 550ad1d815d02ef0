// The names are those of the API.
#include "node/shared/status.h"

#include <algorithm>

namespace holdfast::node {

void SyncTimes::add(Duration took) {
    const auto us = static_cast<uint64_t>(std::max<int64_t>(took / 1us, 0));
    ++counts[static_cast<size_t>(std::ranges::lower_bound(bounds_us, us) - bounds_us.begin())];
    sum_us += us;
}

std::string_view to_string(consensus::SlowPart part) {
    constexpr auto names = std::to_array<std::string_view>({"unknown", "disk", "execution"});
    static_assert(names.size() == static_cast<size_t>(consensus::SlowPart::execution) + 1);
    return names[static_cast<size_t>(part)];
}

std::string_view to_string(Phase phase) {
    switch (phase) {
        case Phase::starting:
            return "starting";
        case Phase::syncing:
            return "syncing";
        case Phase::serving:
            return "serving";
        case Phase::degraded:
            return "degraded";
        case Phase::stopping:
            return "stopping";
    }
    return "";
}

std::string_view to_string(Participation participation) {
    switch (participation) {
        case Participation::votes:
            return "votes";
        case Participation::abstains:
            return "abstains";
        case Participation::awaits_seat:
            return "awaits_seat";
        case Participation::cannot_sign:
            return "cannot_sign";
        case Participation::catching_up:
            return "catching_up";
    }
    return "";
}

Participation participation_of(const NodeStatus& status) {
    const std::string& role = status.agreement.role;
    if (status.state == NodeState::syncing) return Participation::catching_up;
    if (!status.can_sign) return Participation::cannot_sign;
    if (role == "abstaining" || role == "reader") return Participation::abstains;
    if (role == "learner" || status.is_observer) return Participation::awaits_seat;
    return Participation::votes;
}

}  // namespace holdfast::node
