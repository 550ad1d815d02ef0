// R11: the ledger does not wait for a member that is slow or stops. That member asks to be skipped.
// The others also skip a member that has not kept up since it missed a turn, or that lets a
// transaction wait. All this only decides when a member votes skip, so safety does not depend on
// it.
#include "consensus/bft/core.h"

namespace holdfast::bft {
namespace {

/// A member that skips a view cannot finalize it, so members that suspect different leaders could
/// prevent all finality. After so many views without it, only R5 applies.
constexpr View views_without_finality_max = 8;
constexpr Duration skip_request_interval = skip_request_duration / 4;

std::optional<consensus::SlowPart> slow_part_of(SkipReason reason) {
    switch (reason) {
        case SkipReason::disk:
            return consensus::SlowPart::disk;
        case SkipReason::execution:
            return consensus::SlowPart::execution;
        case SkipReason::catching_up:
            return consensus::SlowPart::unknown;
        case SkipReason::none:
        case SkipReason::stopping:
            break;
    }
    return std::nullopt;
}

}  // namespace

// --------------------------------------------------------------------------------- other members

bool Core::has_recent_finality() const {
    return current_ - final_view_ <= views_without_finality_max;
}

bool Core::has_proposal(View view) const {
    const Slot* here = slot(view);
    return (here != nullptr && !here->proposed.empty()) ||
           safety_.find(place(view), StatementKind::propose) != nullptr;
}

bool Core::is_turn_given_up(View view) const {
    return laggards_.is_excused(epoch_.leader_of(view), epoch_, now_) && has_recent_finality() &&
           !has_proposal(view);
}

bool Core::is_leader_late() const {
    return config_.skips_slow_leaders && has_recent_finality() &&
           laggards_.is_late(epoch_.leader_of(current_), epoch_, now_);
}

// If a notarized block is not delivered yet, the waiting transactions may be in it. The leader
// would then be right to propose nothing.
void Core::on_proposal_overdue(NodeId leader) {
    const auto long_view = pace_.long_view();
    if (!config_.skips_slow_leaders || !has_recent_finality() || !long_view ||
        leader != epoch_.leader_of(current_) || newest_notarized() != delivered_view_)
        return;
    overdue_at_ = entered_at_ + std::max(*long_view, stall_min());
}

void Core::on_skip_request(NodeId from, const SkipRequest& request) {
    if (epoch_.voter(from) != nullptr) laggards_.on_request(from, request.reason, now_);
}

// A closed connection counts as a missed turn: the process has most likely ended.
void Core::on_neighbours(const consensus::Neighbours& neighbours) {
    const std::set<NodeId> before =
        std::exchange(connected_, {neighbours.reachable.begin(), neighbours.reachable.end()});
    for (const NodeId id : before) {
        if (connected_.contains(id)) continue;
        if (epoch_.voter(id) != nullptr) laggards_.on_missed_turn(id);
        notice_readers_.erase(id);  // it may return with an older program
    }
}

// ----------------------------------------------------------------------------------- this member

void Core::on_admin(const consensus::Admin& admin) {
    if (admin.action == consensus::AdminAction::hand_over) is_stopping_ = true;
    if (admin.action == consensus::AdminAction::execution_lags) execution_lags_ = true;
    if (admin.action == consensus::AdminAction::execution_ready) execution_lags_ = false;
    if (admin.action == consensus::AdminAction::proposal_overdue) on_proposal_overdue(admin.target);
}

// With stakes, only a disk that takes longer than the time-out for one sync: a record may also wait
// for the sync before its own.
std::optional<Instant> Core::disk_hangs_at() const {
    return pace_.disk_hangs_at(config_.skips_slow_leaders ? stall_min() : 2 * view_timeout());
}

// Only this node's own measurements and certificates count here, and no claim of a peer.
SkipReason Core::own_problem() const {
    const bool is_disk_hung = disk_hangs_at().value_or(Instant::max()) <= now_;
    if (is_disk_hung) return SkipReason::disk;
    // With stakes, a member gives up only the turns that it would miss anyway.
    if (!config_.skips_slow_leaders) return SkipReason::none;
    if (pace_.is_disk_slow()) return SkipReason::disk;
    if (execution_lags_) return SkipReason::execution;
    // Not sooner: a dishonest leader can withhold a proposal, and fetching it takes a while.
    const bool is_behind = undelivered_since_ && now_ >= *undelivered_since_ + view_timeout();
    return is_behind ? SkipReason::catching_up : SkipReason::none;
}

// The request waits for no disk. This node honours it like the others, and so votes skip in its own
// turns: older programs drop the request, but follow that vote.
void Core::request_skips() {
    if (final_digest_ == delivered_digest_ || is_closed())
        undelivered_since_.reset();
    else if (!undelivered_since_)
        undelivered_since_ = now_;
    SkipReason reason = is_stopping_ ? SkipReason::stopping : own_problem();
    if (reason != SkipReason::none && (epoch_.voter(config_.self) == nullptr || is_mute() ||
                                       !laggards_.has_capacity_for(config_.self, epoch_, now_)))
        reason = SkipReason::none;
    if (reason == requested_for_ && (reason == SkipReason::none || now_ < request_again_at_))
        return;
    requested_for_ = reason;
    request_again_at_ = now_ + skip_request_interval;
    laggards_.on_request(config_.self, reason, now_);
    broadcast(SkipRequest{reason});
}

// While other members lead, their messages wake this node often enough.
std::optional<Instant> Core::skip_request_at() const {
    if (requested_for_ != SkipReason::none) return request_again_at_;
    if (leader() != config_.self) return std::nullopt;
    Instant at = disk_hangs_at().value_or(Instant::max());
    if (undelivered_since_ && config_.skips_slow_leaders)
        at = std::min(at, *undelivered_since_ + view_timeout());
    return at > now_ && at != Instant::max() ? std::optional(at) : std::nullopt;
}

// ---------------------------------------------------------------------------------------- status

// The request left in the step that made it. If it cannot be honoured, waiting would not help.
bool Core::is_handing_over() const {
    if (!is_stopping_ || !may_participate() || is_closed() || !has_recent_finality() ||
        !laggards_.is_excused(config_.self, epoch_, now_))
        return false;
    const auto has_sent = [this](View view, StatementKind kind) {
        const SignedStatement* own = safety_.find(place(view), kind);
        return own != nullptr && is_durable(*own);
    };
    const auto is_open = [&](View view) {
        return epoch_.leader_of(view) == config_.self && place(view) > safety_.closed() &&
               !has_sent(view, StatementKind::skip) && !has_sent(view, StatementKind::propose);
    };
    return is_open(current_) || (config_.skips_slow_leaders && is_open(current_ + 1));
}

std::vector<consensus::SlowMember> Core::slow_members() const {
    std::vector<consensus::SlowMember> slow;
    for (const consensus::Voter& voter : epoch_.members.voters) {
        const bool is_self = voter.id == config_.self;
        auto part = slow_part_of(is_self ? own_problem() : laggards_.reason_of(voter.id, now_));
        if (!part && is_self && execution_lags_) part = consensus::SlowPart::execution;
        if (!part && laggards_.trails(voter.id, now_)) part = consensus::SlowPart::unknown;
        if (part) slow.push_back({.id = voter.id, .part = *part});
    }
    return slow;
}

}  // namespace holdfast::bft
