// How a leader compares its disk with those of a quorum, and how often it hands over.
#include "consensus/crash_faults/hand_over.h"

namespace holdfast::consensus {
namespace {

/// Each attempt pauses the ledger briefly, so a node that is slow makes one in this time.
constexpr Duration hand_over_interval = 10s;
/// A record may wait for the sync before its own, so an equal disk takes up to twice as long as a
/// commit. A late one takes so many times as long, and a part of the time-out more.
constexpr int late_factor = 4, late_margin_divisor = 4;
/// A longer wait for a commit was an outage, and says nothing about disks.
constexpr Duration commit_time_max = 4s;
/// A shorter delay is not worth an operator's attention.
constexpr Duration reported_delay_min = 1s;

Duration reported_delay(const ThisNode& self) {
    return std::max(reported_delay_min, self.election_timeout);
}

}  // namespace

void HandOver::on_proposed(uint64_t place, const Outbox& out) {
    proposals_.push_back({.place = place, .token = out.next_token, .at = out.self->now});
}

// Only a value that was committed without this disk shows that a quorum of the others is faster.
// So a leader stays if all disks are slow, or if a quorum needs its disk.
void HandOver::observe(uint64_t committed, const Outbox& out) {
    const Instant now = out.self->now;
    for (; committed_ < proposals_.size() && proposals_[committed_].place <= committed;
         ++committed_) {
        const Duration took = std::min(now - proposals_[committed_].at, commit_time_max);
        commit_time_ = std::max(took, commit_time_ * 7 / 8);
    }
    auto kept = proposals_.begin();
    for (; committed_ > 0 && kept->token <= out.durable; ++kept) --committed_;
    proposals_.erase(proposals_.begin(), kept);
    const Duration allowed =
        late_factor * commit_time_ + out.self->election_timeout / late_margin_divisor;
    if (committed_ == 0 || now <= proposals_.front().at + allowed)
        late_since_.reset();
    else if (!late_since_)
        late_since_ = now;
}

void HandOver::on_appointed(Instant now) {
    appointed_at_ = now;
}

void HandOver::on_declined(std::optional<Transfer>& transfer, NodeId from) {
    if (!transfer || transfer->target != from || !transfer->has_free_choice) return;
    transfer.reset();
    was_declined_ = true;
}

void HandOver::on_leadership_lost() {
    proposals_.clear();
    committed_ = 0;
    commit_time_ = {};
    late_since_.reset();
    tried_.clear();
    was_declined_ = false;
}

bool HandOver::is_long_ago(std::optional<Instant> at, const ThisNode& self) {
    return at && self.now >= *at + reported_delay(self);
}

bool HandOver::is_disk_slow(const ThisNode& self) const {
    return late_since_ && self.now >= *late_since_ + self.election_timeout;
}

std::optional<SlowPart> HandOver::own_slow_part(const Outbox& out) const {
    const ThisNode& self = *out.self;
    if (is_disk_slow(self) || out.sync_wait() >= reported_delay(self)) return SlowPart::disk;
    if (self.is_resting()) return reason_;
    return std::nullopt;
}

bool HandOver::is_due(const Outbox& out) const {
    const ThisNode& self = *out.self;
    if (self.is_stopping || was_declined_) return true;
    if (!minds_slowness_) return false;
    // With a full backlog it proposes nothing anyway, so another attempt costs nothing.
    if (is_disk_slow(self))
        return self.now >=
               tried_at_ + (out.is_backlog_full() ? self.election_timeout : hand_over_interval);
    // If the load makes each leader lag, each heir keeps the leadership for a while.
    return std::min(self.execution_lag(), self.now - self.leader_since) > self.election_timeout &&
           self.now >= std::max(tried_at_, appointed_at_) + hand_over_interval;
}

bool HandOver::begin_with(NodeId heir, std::optional<Transfer>& transfer, ThisNode& self) {
    was_declined_ = false;
    if (!self.is_stopping) {
        tried_at_ = self.now;
        if (heir == NodeId{}) tried_.clear();  // the next attempt starts with the best again
    }
    if (heir == NodeId{}) return false;
    if (!self.is_stopping) {
        self.rests_until = self.now + hand_over_interval;
        reason_ = is_disk_slow(self) ? SlowPart::disk : SlowPart::execution;
    }
    tried_.push_back(heir);
    transfer = Transfer{
        .target = heir, .until = self.now + self.election_timeout, .has_free_choice = true};
    return true;
}

}  // namespace holdfast::consensus
