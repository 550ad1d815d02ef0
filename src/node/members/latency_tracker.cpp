// Measures round trips with echoes, and chooses the one that counts.
#include "node/members/latency_tracker.h"

#include "base/sometimes.h"

namespace holdfast::node {
namespace {

constexpr Duration echo_tick = 1s;
/// A later reply does not count. The next measurement begins after this time.
constexpr Duration round_trip_max = 2s;
/// A measurement is the shortest of so many round trips, one after the other. A single one may have
/// waited for a connection, or for a node that was suspended.
constexpr size_t samples_each = 3;

}  // namespace

Duration timeout_for(Duration configured, Duration round_trip) {
    return std::max(configured, round_trip + configured / 2);
}

std::optional<Instant> LatencyTracker::deadline() const {
    return context_.meets_members() ? std::optional(next_) : std::nullopt;
}

Duration LatencyTracker::round_trip_to(NodeId member) const {
    const auto peer = peers_.find(member);
    return peer == peers_.end() ? Duration{} : peer->second.round_trip;
}

void LatencyTracker::on_tick() {
    const Instant now = context_.now();
    if (now < next_ || !context_.meets_members()) return;
    next_ = now + echo_tick;
    std::erase_if(peers_, [this](const auto& one) { return !context_.members.find(one.first); });
    for (const chain::Member& member : context_.members.members) {
        if (member.id == context_.config.self) continue;
        const auto [at, is_new] = peers_.try_emplace(member.id);
        if (!is_new && now <= at->second.sent_at + round_trip_max) continue;
        at->second.samples.clear();
        send_request(member.id, at->second);
    }
    follow();
}

void LatencyTracker::send_request(NodeId to, Peer& peer) {
    peer.awaited = ++echoes_;
    peer.sent_at = context_.now();
    send(to, Echo{.number = peer.awaited, .is_reply = false});
}

// Does not use Context::send, which would postpone the next heartbeat. A node of an older release
// does not count an echo as a sign of life.
void LatencyTracker::send(NodeId to, const Echo& echo) const {
    context_.ports.transport.send(to, env::Priority::consensus, encode_message(echo));
}

void LatencyTracker::on_echo(NodeId from, const Echo& echo) {
    if (context_.stopped()) return;  // it is part of no quorum
    if (!echo.is_reply) return send(from, Echo{.number = echo.number, .is_reply = true});
    const auto at = peers_.find(from);
    if (at == peers_.end() || echo.number == 0 || echo.number != at->second.awaited) return;
    Peer& peer = at->second;
    peer.awaited = 0;
    const Duration took = context_.now() - peer.sent_at;
    if (took > round_trip_max) return;
    peer.samples.push_back(took);
    if (peer.samples.size() < samples_each) return send_request(from, peer);
    peer.round_trip = std::ranges::min(peer.samples);
    follow();
}

// The round trip to the farthest of the nearest members that make a quorum; null if the reachable
// members make none. So members that reply late, on purpose or not, count only while the ledger
// cannot do without them.
std::optional<Duration> LatencyTracker::to_a_quorum() const {
    std::vector<std::pair<Duration, uint64_t>> weights;
    for (const chain::Member& member : context_.members.members) {
        if (context_.is_unreachable(member.id)) continue;
        weights.emplace_back(round_trip_to(member.id), member.weight);
    }
    std::ranges::sort(weights);
    const uint64_t total = context_.members.total_weight();
    uint64_t weight = 0;
    for (const auto& [round_trip, of_one] : weights) {
        weight += of_one;
        if (chain::is_quorum(weight, total, context_.genesis.quorum_rule())) return round_trip;
    }
    return std::nullopt;
}

// Small differences change nothing: they are normal, and half of a time-out is left for them.
void LatencyTracker::follow() {
    constexpr Duration difference_min = 10ms;
    const auto measured = to_a_quorum();
    const Duration tolerated = std::max(difference_min, connectivity_.round_trip / 8);
    if (!measured || std::chrono::abs(*measured - connectivity_.round_trip) < tolerated) return;
    HF_SOMETIMES("node.round_trip_changed");
    connectivity_.round_trip = *measured;
    changed_();
}

}  // namespace holdfast::node
