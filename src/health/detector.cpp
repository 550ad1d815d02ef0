// How a peer comes to be suspected, and how the suspicion is resolved.
#include "health/detector.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace holdfast::health {

Detector::Detector(NodeId self, uint64_t incarnation, Instant now)
    : self_(self), first_incarnation_(incarnation), incarnation_(incarnation), wake_at_(now) {}

void Detector::watch(Instant now, const std::vector<NodeId>& peers,
                     const std::vector<NodeId>& reported) {
    std::erase_if(peers_,
                  [&](const auto& entry) { return !std::ranges::contains(peers, entry.first); });
    for (const NodeId id : peers) {
        const auto [at, is_new] = peers_.try_emplace(id, Peer{.last_seen = now, .sample_at = now});
        if (is_new) at->second.is_reported = std::ranges::contains(reported, id);
    }
    wake_at_ = std::min(wake_at_, now);
}

// While this node was suspended, it could not hear its peers: that time does not count as silence.
void Detector::note_own_pause(Instant now) {
    if (now <= wake_at_ + Limits::own_pause_min) return;
    const Duration own_pause = now - wake_at_;
    wake_at_ = now;
    const auto shift = [&](Instant& at) { at = std::min(now, at + own_pause); };
    for (auto& [id, peer] : peers_) {
        shift(peer.last_seen);
        shift(peer.sample_at);
        if (peer.unlinked_at) shift(*peer.unlinked_at);
        if (peer.suspected_at) shift(*peer.suspected_at);
    }
}

void Detector::on_links(Instant now, const std::vector<NodeId>& linked) {
    note_own_pause(now);
    for (auto& [id, peer] : peers_) {
        if (std::ranges::binary_search(linked, id)) {
            // The greeting of a new connection is a sign of life.
            if (!std::exchange(peer.unlinked_at, std::nullopt)) continue;
            peer.last_seen = now;
            peer.is_reported = false;
        } else if (!peer.unlinked_at) {
            peer.unlinked_at = now;
        }
    }
    wake_at_ = std::min(wake_at_, now);
}

void Detector::on_message(Instant now, NodeId from) {
    note_own_pause(now);
    const auto at = peers_.find(from);
    if (at == peers_.end()) return;
    Peer& peer = at->second;
    peer.last_seen = now;
    if (std::exchange(peer.is_reported, false)) wake_at_ = std::min(wake_at_, now);
    // Under load, messages come in bursts, whose inner gaps do not predict the next silence.
    if (now - peer.sample_at < Limits::heartbeat / 2) return;
    peer.accrual.add(now - peer.sample_at);
    peer.sample_at = now;
    if (peer.suspected_at) wake_at_ = std::min(wake_at_, now);
}

void Detector::on_heartbeat(Instant now, NodeId from, const Heartbeat& heartbeat) {
    const auto at = peers_.find(from);
    if (at == peers_.end()) return;
    Peer& peer = at->second;
    peer.incarnation = std::max(peer.incarnation, heartbeat.incarnation);
    peer.heartbeat_at = now;
    peer.unreachable = heartbeat.unreachable;
    peer.reply_requested = peer.reply_requested || heartbeat.wants_reply;
    // An earlier run used this number, or a peer suspects the present run: take the next number.
    const bool is_suspected = std::ranges::contains(heartbeat.unreachable, self_);
    if (heartbeat.yours > incarnation_ || (is_suspected && heartbeat.yours == incarnation_)) {
        incarnation_ = heartbeat.yours + 1;
        peer.reply_requested = true;
    }
    wake_at_ = std::min(wake_at_, now);
}

// The present incarnation is no measure, since any peer can raise it faster than the others learn.
bool Detector::is_recent(const Heartbeat& heartbeat) const {
    return heartbeat.yours >= first_incarnation_ &&
           !std::ranges::contains(heartbeat.unreachable, self_);
}

Instant Detector::timeout_at(const Peer& peer) const {
    const Instant silent =
        peer.last_seen + peer.accrual.timeout(Limits::heartbeat, Limits::deviation);
    return peer.unlinked_at ? std::min(silent, *peer.unlinked_at + Limits::relink) : silent;
}

// By a node that has sent a heartbeat since the suspicion began: an older heartbeat may be out of
// date.
bool Detector::is_vouched_for(NodeId id, const Peer& peer) const {
    return std::ranges::any_of(peers_, [&](const auto& entry) {
        const auto& [other, witness] = entry;
        if (other == id || witness.suspected_at || !witness.heartbeat_at ||
            *witness.heartbeat_at < *peer.suspected_at)
            return false;
        return !std::ranges::contains(witness.unreachable, id);
    });
}

std::vector<Detector::HeartbeatTo> Detector::tick(Instant now,
                                                  const std::map<NodeId, Instant>& last_sent_at) {
    note_own_pause(now);
    bool news = false, has_suspects = false;
    std::vector<NodeId> unreachable;
    for (auto& [id, peer] : peers_) {
        const bool is_suspected = now >= timeout_at(peer);
        if (is_suspected && unreachable.size() < unreachable_max) unreachable.push_back(id);
        if (is_suspected == peer.suspected_at.has_value()) continue;
        news = true;
        has_suspects = has_suspects || is_suspected;
        peer.suspected_at = is_suspected ? std::optional(now) : std::nullopt;
    }
    if (now >= repeat_at_) news = true;
    if (news) repeat_at_ = now + Limits::heartbeat * (unreachable.empty() ? 4 : 2);
    wake_at_ = now + Limits::heartbeat;
    std::vector<HeartbeatTo> beats;
    for (auto& [id, peer] : peers_) {
        update_liveness(now, id, peer);
        const auto last_sent = last_sent_at.find(id);
        const Instant next =
            last_sent == last_sent_at.end() ? now : last_sent->second + Limits::heartbeat;
        const bool was_requested = std::exchange(peer.reply_requested, false);
        if (news || was_requested || now >= next)
            beats.push_back({id, Heartbeat{.incarnation = incarnation_,
                                           .yours = peer.incarnation,
                                           .wants_reply = has_suspects,
                                           .unreachable = unreachable}});
        else
            wake_at_ = std::min(wake_at_, next);
    }
    return beats;
}

// Determines the peer's present state, and when to look again.
void Detector::update_liveness(Instant now, NodeId id, Peer& peer) {
    peer.liveness = peer.is_reported ? Liveness::silent : Liveness::alive;
    if (!peer.suspected_at) {
        wake_at_ = std::min(wake_at_, timeout_at(peer));
        return;
    }
    const Instant witness_deadline = *peer.suspected_at + Limits::witness_wait;
    if (now < witness_deadline) wake_at_ = std::min(wake_at_, witness_deadline);
    const bool is_silent =
        peer.is_reported || (now >= witness_deadline && !is_vouched_for(id, peer));
    peer.liveness = is_silent ? Liveness::silent : Liveness::unreachable;
}

Liveness Detector::liveness(NodeId peer) const {
    const auto at = peers_.find(peer);
    return at == peers_.end() ? Liveness::alive : at->second.liveness;
}

uint64_t Detector::incarnation_of(NodeId peer) const {
    const auto at = peers_.find(peer);
    return at == peers_.end() ? 0 : at->second.incarnation;
}

// Mean and deviation of the gaps, and the timeout that follows from them.

namespace {

/// Rounded down. A library's square root may differ from machine to machine.
int64_t root_of(int64_t square) {
    int64_t low = 0, high = int64_t{1} << 31;
    while (high - low > 1) {
        const int64_t middle = low + (high - low) / 2;
        (middle * middle <= square ? low : high) = middle;
    }
    return low;
}

}  // namespace

void PhiAccrual::add(Duration gap) {
    gaps_.at(count_++ % gaps_kept) = std::min(gap, Limits::gap_max);
}

PhiAccrual::GapStatistics PhiAccrual::spread(Duration gap_min, Duration deviation_min) const {
    const auto known = static_cast<int64_t>(std::min(count_, gaps_kept));
    if (known == 0) return {.mean = gap_min, .deviation = deviation_min};
    int64_t sum = 0, squares = 0;
    for (int64_t i = 0; i < known; ++i) sum += gaps_.at(static_cast<size_t>(i)).count();
    const int64_t mean = sum / known;
    for (int64_t i = 0; i < known; ++i) {
        const int64_t off = gaps_.at(static_cast<size_t>(i)).count() - mean;
        squares += off * off;
    }
    return {.mean = std::max(gap_min, Duration(mean)),
            .deviation = std::max(deviation_min, Duration(root_of(squares / known)))};
}

Duration PhiAccrual::timeout(Duration gap_min, Duration deviation_min) const {
    const auto [mean, deviation] = spread(gap_min, deviation_min);
    return mean + deviation * Limits::deviations_per_cent / 100;
}

double PhiAccrual::phi(Duration silence, Duration gap_min, Duration deviation_min) const {
    const auto [mean, deviation] = spread(gap_min, deviation_min);
    const double off =
        static_cast<double>((silence - mean).count()) / static_cast<double>(deviation.count());
    const double beyond = std::erfc(off / std::sqrt(2.0)) / 2;
    constexpr double phi_shown_max = 99;
    return beyond > 0 ? std::min(phi_shown_max, -std::log10(beyond)) : phi_shown_max;
}

}  // namespace holdfast::health
