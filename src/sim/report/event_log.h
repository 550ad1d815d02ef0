// Watches a run like a checker, and notes what the page shows: members, lines, blocks and the
// transfers that were acknowledged. It reports no broken rule.
#pragma once

#include <map>
#include <set>

#include "sim/plan/observer.h"
#include "sim/report/equivocations.h"
#include "sim/report/timeline.h"

namespace holdfast::sim {

/// Outlives the run, which may end at any event.
struct EventLog {
    struct Transfer {
        Duration at{};  ///< when it was acknowledged
        Hash32 hash;
        Height height;
        std::optional<bool> is_found;  ///< at the end; empty if no node could be asked
    };
    Timeline timeline;
    Equivocations equivocations = {};
    std::vector<Transfer> transfers = {};
};

std::unique_ptr<Checker> make_event_logger(const RunView& stage, EventLog& event_log);

}  // namespace holdfast::sim
