// The sources are the engine's list of slow members, and the node's own journal.
#include "node/shared/slowness.h"

#include <algorithm>

#include <fmt/format.h>

namespace holdfast::node {

void SlownessWatch::see(Instant now, WallMillis now_ms, const consensus::SlowMember& member) {
    Period& period =
        periods_.try_emplace(member.id, Period{.first = now, .last = now, .since_ms = now_ms})
            .first->second;
    period.last = now;
    if (member.part != consensus::SlowPart::unknown) period.part = member.part;
}

void SlownessWatch::describe(Instant now, NodeStatus& status) {
    if (status.state == NodeState::stopped) return;
    std::erase_if(periods_, [now](const auto& one) { return now > one.second.last + pause_max; });
    for (const consensus::SlowMember& member : status.agreement.slow)
        see(now, status.clock_ms, member);
    if (status.journal_wait >= slow_sync)
        see(now, status.clock_ms, {.id = status.self, .part = consensus::SlowPart::disk});
    // These have problems of their own, which explain why they are late.
    for (const MissingMember& member : status.missing) periods_.erase(member.id);
    for (const auto& [id, period] : periods_)
        if (period.last >= period.first + slow_after)
            status.slow.push_back({.id = id, .part = period.part, .since_ms = period.since_ms});

    const bool hangs = status.journal_wait >= hanging_sync;
    if ((hangs || !status.slow.empty()) && status.phase == Phase::serving)
        status.phase = Phase::degraded;
    if (!hangs) return;
    const std::string why =
        fmt::format("the disk hangs: a record of the journal has waited {} s for its sync",
                    status.journal_wait / 1s);
    status.is_ready = false;
    status.problem = status.problem.empty() ? why : why + "; " + status.problem;
    status.problems.push_back({.kind = ProblemKind::journal_hangs,
                               .details = fmt::format("a record has waited {} s for its sync",
                                                      status.journal_wait / 1s)});
}

}  // namespace holdfast::node
