// Each member goes through the transfers in the order of their acknowledgement.
#include "app/lab/audit.h"

#include <algorithm>
#include <utility>

namespace holdfast::app {

Audit::Audit(const std::vector<uint64_t>& members, size_t remembered)
    : remembered_max_(remembered) {
    for (const uint64_t member : members) progress_[member] = {};
}

void Audit::acknowledge(const Hash32& hash, uint64_t height, uint64_t now_ms, uint64_t waking) {
    const MutexLock lock(mutex_);
    if (std::exchange(last_waking_, waking) == waking && now_ms > last_ms_)
        totals_.pause_max_ms = std::max(totals_.pause_max_ms, now_ms - last_ms_);
    last_ms_ = std::max(last_ms_, now_ms);
    ++totals_.acknowledged;
    remembered_.push_back({.transfer = {.hash = hash, .height = height}});
    if (remembered_.size() <= remembered_max_) return;
    remembered_.pop_front();
    ++first_;
}

Audit::Queries Audit::queries(uint64_t member, uint64_t height) const {
    const MutexLock lock(mutex_);
    Queries requested{.first = std::max(progress_.at(member).next, first_), .transfers = {}};
    for (size_t i = requested.first - first_; i < remembered_.size(); ++i) {
        const Transfer& transfer = remembered_[i].transfer;
        if (transfer.height > height || requested.transfers.size() == queries_max) break;
        requested.transfers.push_back(transfer);
    }
    return requested;
}

bool Audit::is_checked(const Remembered& one) const {
    return !one.is_lost && size_t{one.found} * 2 > progress_.size();
}

void Audit::record_findings(uint64_t member, uint64_t first, const std::vector<Finding>& findings) {
    const MutexLock lock(mutex_);
    Progress& progress = progress_.at(member);
    if (first > std::max(progress.next, first_)) return;
    progress.next = first + findings.size();
    for (uint64_t number = std::max(first, first_); number < progress.next; ++number) {
        Remembered& one = remembered_[number - first_];
        const Finding finding = findings[number - first];
        if (is_checked(one)) --totals_.checked;
        if (finding == Finding::found && number >= progress.counted) ++one.found;
        if (finding == Finding::missing && !std::exchange(one.is_lost, true)) ++totals_.lost;
        if (is_checked(one)) ++totals_.checked;
    }
    progress.counted = std::max(progress.counted, progress.next);
}

void Audit::recheck(uint64_t member) {
    const MutexLock lock(mutex_);
    progress_.at(member).next = 0;
}

Audit::Totals Audit::totals() const {
    const MutexLock lock(mutex_);
    Totals totals = totals_;
    totals.everywhere = totals.acknowledged;
    for (const auto& [member, progress] : progress_)
        totals.everywhere = std::min(totals.everywhere, progress.next);
    return totals;
}

}  // namespace holdfast::app
