// A view includes a sync of every member that its quorum needs. So a disk can seem slow only while
// the others make a quorum without it, and never if all disks are slow.
#include "consensus/bft/pace.h"

#include <algorithm>
#include <array>

namespace holdfast::bft {
namespace {

constexpr size_t view_times_min = 8;
constexpr size_t view_times_max = 16;
/// A record may wait for the sync before its own, so a healthy disk takes up to twice a view.
constexpr int64_t slow_sync_views = 4;
/// So many syncs in a row change the verdict: every disk has a slow one now and then.
constexpr unsigned contrary_syncs_max = 4;
constexpr size_t timed_writes_max = 256;
constexpr int64_t averaged_views = 8, long_view_factor = 4;

}  // namespace

void Pace::on_notarized(Duration took) {
    view_times_.push_back(took);
    if (view_times_.size() > view_times_max) view_times_.pop_front();
    if (view_times_.size() < view_times_min) return;
    std::array<Duration, view_times_max> sorted{};
    std::ranges::partial_sort_copy(view_times_, sorted);
    slow_sync_ = slow_sync_views * sorted.at(view_times_.size() / 2);
}

// Skipped views count too. So if leaders need longer than they get, the wait grows.
void Pace::on_view_ended(Duration lasted) {
    const Duration usual = usual_view_.value_or(lasted);
    usual_view_ = usual + (lasted - usual) / averaged_views;
}

std::optional<Duration> Pace::long_view() const {
    return usual_view_.transform([](Duration usual) { return long_view_factor * usual; });
}

void Pace::on_persist(consensus::Token token, Instant now) {
    if (writes_.size() < timed_writes_max) writes_.push_back({.token = token, .at = now});
}

void Pace::on_durable(consensus::Token token, Instant now, Duration slow_min) {
    if (writes_.empty() || writes_.front().token > token) return;
    const bool was_slow = slow_sync_ && now - writes_.front().at >= std::max(*slow_sync_, slow_min);
    while (!writes_.empty() && writes_.front().token <= token) writes_.pop_front();
    contrary_syncs_ = was_slow == is_disk_slow_ ? 0 : contrary_syncs_ + 1;
    if (contrary_syncs_ < contrary_syncs_max) return;
    is_disk_slow_ = was_slow;
    contrary_syncs_ = 0;
}

std::optional<Instant> Pace::disk_hangs_at(Duration wait_min) const {
    if (writes_.empty() || !slow_sync_) return std::nullopt;
    return writes_.front().at + std::max(*slow_sync_, wait_min);
}

}  // namespace holdfast::bft
