// Longer times keep the worst of their parts, so that a short fault still shows in a week.
#include "console/history.h"

#include <algorithm>

namespace holdfast::console {

void Sample::add(const Sample& other) {
    if (other.ran_ms == 0) return;
    const bool is_first = ran_ms == 0;
    const auto least = [is_first](uint32_t mine, uint32_t theirs) {
        return is_first ? theirs : std::min(mine, theirs);
    };
    ran_ms += other.ran_ms;
    head = std::max(head, other.head);
    transactions += other.transactions;
    if (other.receipts != 0)
        median_us =
            static_cast<uint32_t>((median_us * receipts + other.median_us * other.receipts) /
                                  (receipts + other.receipts));
    receipts += other.receipts;
    slowest_us = std::max(slowest_us, other.slowest_us);
    waiting = std::max(waiting, other.waiting);
    disk_free_mb = least(disk_free_mb, other.disk_free_mb);
    members_disk_free_mb = least(members_disk_free_mb, other.members_disk_free_mb);
    if (other.members_away > members_away) {
        members_away = other.members_away;
        away = other.away;
    }
    lacked_quorum = lacked_quorum || other.lacked_quorum;
}

std::vector<Sample> in_steps(const std::deque<Sample>& all, const TimeBuckets& steps) {
    std::vector<Sample> joined(steps.count);
    for (size_t i = 0; i < steps.count; ++i) joined[i].time_ms = steps.from_ms + i * steps.step_ms;
    for (const Sample& one : all)
        if (one.time_ms >= steps.from_ms &&
            one.time_ms - steps.from_ms < steps.count * steps.step_ms)
            joined[(one.time_ms - steps.from_ms) / steps.step_ms].add(one);
    return joined;
}

}  // namespace holdfast::console
