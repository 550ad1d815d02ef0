// Members that come and go, as one node sees them.
#include "node/members/peer_monitor.h"

#include "consensus/quorum.h"
#include "ledger/queries/member_faults.h"

namespace holdfast::node {
namespace {

/// Only a node that takes part sends these messages. One that has stopped still replies to requests
/// for blocks.
bool shows_participation(const Message& message) {
    return std::holds_alternative<EngineMessage>(message) ||
           std::holds_alternative<ShortProposal>(message) ||
           std::holds_alternative<Attestations>(message) ||
           std::holds_alternative<AttestationRetry>(message);
}

/// The common clock is the median of this node's clock and those of the members in touch, so one
/// wrong clock among three or more cannot move it far. Of two middle values, it takes the earlier
/// one: a ledger's time never goes back, so a time that is ahead stays until the clocks reach it.
int64_t common_clock_of(std::vector<int64_t> clocks) {
    const auto middle = clocks.begin() + static_cast<std::ptrdiff_t>((clocks.size() - 1) / 2);
    std::ranges::nth_element(clocks, middle);
    return *middle;
}

}  // namespace

std::string changes_text(uint64_t changes) {
    if (changes <= 1) return {};
    return fmt::format(" ({} changes since the last line)", changes);
}

PeerMonitor::PeerMonitor(const Context& context, Connectivity& connectivity, OnSilent silent)
    : context_(context),
      connectivity_(connectivity),
      silent_(std::move(silent)),
      detector_(context.config.self, context.ports.clock.wall_millis(), context.now()),
      progress_at_(context.now()) {}

void PeerMonitor::watch_members() {
    const auto epoch =
        context_.meets_members() ? std::optional(context_.members.epoch) : std::nullopt;
    if (epoch == watched_epoch_) return;
    watched_epoch_ = epoch;
    std::vector<NodeId> others, reported;
    const ledger::LedgerView reader = context_.reader();
    if (epoch)
        for (const chain::Member& member : context_.members.members) {
            if (member.id == context_.config.self) continue;
            others.push_back(member.id);
            if (ledger::faults_of(reader, member.id).silent_since != Height{})
                reported.push_back(member.id);
        }
    // Members that the ledger lists as silent are passed on too, so that a node that has just
    // started or joined skips their turns.
    detector_.watch(context_.now(), others, reported);
    std::erase_if(context_.last_sent_at,
                  [&](const auto& entry) { return !std::ranges::contains(others, entry.first); });
}

void PeerMonitor::on_tick() {
    watch_members();
    if (!watched_epoch_ || context_.now() < detector_.deadline()) return;
    for (auto& beat : detector_.tick(context_.now(), context_.last_sent_at)) {
        beat.heartbeat.clock_ms = context_.ports.clock.wall_millis();
        context_.send(beat.to, env::Priority::consensus, beat.heartbeat);
    }
    std::vector<NodeId> unreachable, silent;
    for (const chain::Member& member : context_.members.members) {
        const health::Liveness liveness = detector_.liveness(member.id);
        if (liveness != health::Liveness::alive) unreachable.push_back(member.id);
        if (liveness == health::Liveness::silent) silent.push_back(member.id);
    }
    if (unreachable != connectivity_.unreachable) {
        connectivity_.unreachable = std::move(unreachable);
        look();
    }
    if (silent == reported_silent_) return;
    reported_silent_ = std::move(silent);
    silent_(reported_silent_);
}

std::optional<Instant> PeerMonitor::deadline() const {
    if (!watched_epoch_) return std::nullopt;
    return detector_.deadline();
}

PeerMonitor::Peer& PeerMonitor::peer(NodeId id) {
    const auto at = peers_.find(id);
    if (at != peers_.end()) return at->second;
    const Peer fresh{.last_seen = context_.now(),
                     .height = {},
                     .is_here = is_reachable(id),
                     .since_ms = context_.ports.clock.wall_millis(),
                     .gate = news_gate()};
    return peers_.emplace(id, fresh).first->second;
}

void PeerMonitor::on_neighbours(std::vector<NodeId> reachable) {
    std::ranges::sort(reachable);
    detector_.on_links(context_.now(), reachable);
    const auto before = std::exchange(reachable_, std::move(reachable));
    had_company_ = had_company_ || !reachable_->empty();
    if (!context_.genesis.traits().members_vote) return;  // then any peer is as good as another
    for (const NodeId id : *reachable_)
        if (!before || !std::ranges::binary_search(*before, id))
            peer(id).last_seen = context_.now();
    for (const NodeId id : before.value_or(std::vector<NodeId>{}))
        if (!std::ranges::binary_search(*reachable_, id)) {
            peer(id).lost_at = context_.now();
            peer(id).lost_ms = context_.ports.clock.wall_millis();
        }
    look();
}

void PeerMonitor::on_message(NodeId from, const Message& message) {
    detector_.on_message(context_.now(), from);
    if (const auto* heartbeat = std::get_if<health::Heartbeat>(&message)) {
        detector_.on_heartbeat(context_.now(), from, *heartbeat);
        peer(from).note_clock(static_cast<int64_t>(heartbeat->clock_ms) - context_.monotonic_ms());
        peer(from).is_clock_recent = detector_.is_recent(*heartbeat);
    }
    if (shows_participation(message)) peer(from).last_seen = context_.now();
    if (const auto* claimed = std::get_if<Attestations>(&message);
        claimed && !claimed->attestations.empty())
        peer(from).height = claimed->attestations.back().height;
    if (const auto* claimed = std::get_if<BlocksReply>(&message)) peer(from).height = claimed->head;
}

void PeerMonitor::Peer::note_clock(int64_t clock_ms) {
    constexpr size_t clocks_max = 8;
    clocks_ms.push_back(clock_ms);
    if (clocks_ms.size() > clocks_max) clocks_ms.pop_front();
}

bool PeerMonitor::is_reachable(NodeId id) const {
    if (!reachable_ || std::ranges::binary_search(*reachable_, id)) return true;
    const auto at = peers_.find(id);
    return at != peers_.end() && at->second.lost_at &&
           context_.now() < *at->second.lost_at + health::Limits::relink;
}

bool PeerMonitor::is_silent(const Peer& peer) const {
    const std::chrono::milliseconds interval(context_.genesis.parameters.empty_interval_ms);
    const auto timeout =
        std::max<Duration>(health::Limits::idle, health::Limits::idle_intervals * interval);
    return progress_at_ > peer.last_seen + timeout;
}

bool PeerMonitor::is_here(NodeId id) const {
    if (!is_reachable(id) || detector_.liveness(id) != health::Liveness::alive) return false;
    const auto at = peers_.find(id);
    return at == peers_.end() || !is_silent(at->second);
}

void PeerMonitor::look() {
    compare_clocks();
    const Instant now = context_.now();
    for (const chain::Member& member : context_.members.members) {
        if (member.id == context_.config.self) continue;
        Peer& one = peer(member.id);
        if (!context_.is_member()) one.last_seen = now;  // members send it nothing
        const bool changed = one.is_here != is_here(member.id);
        if (changed) {
            one.is_here = !one.is_here;
            const bool is_lost = one.lost_at && !is_reachable(member.id);
            one.since_ms = is_lost ? one.lost_ms : context_.ports.clock.wall_millis();
        }
        if (const auto changes = one.gate.admit(now, changed)) log_change(member.id, one, *changes);
    }
    std::erase_if(peers_, [this](const auto& entry) {
        return context_.members.find(entry.first) == nullptr &&
               (!reachable_ || !is_reachable(entry.first));
    });
}

void PeerMonitor::log_change(NodeId id, const Peer& peer, uint64_t changes) const {
    const std::string text = count_text() + changes_text(changes);
    if (peer.is_here) return context_.log().info("node", "member {} is in touch: {}", id, text);
    // All members close the connection to a node that lost its seat: there is nothing to repair.
    if (!context_.is_member()) return context_.log().info("node", "member {} is away", id);
    context_.log().warn("node", "member {} is {}: {}, {}", id,
                        is_reachable(id) ? "connected and says nothing" : "away", text,
                        is_quorum() ? "enough to go on; see to it"
                                    : "too few to decide anything: start those that are down");
}

PeerMonitor::Count PeerMonitor::count() const {
    Count count;
    for (const chain::Member& member : context_.members.members) {
        ++count.members;
        count.weight += member.weight;
        if (member.id != context_.config.self && !is_here(member.id)) continue;
        ++count.members_here;
        count.weight_here += member.weight;
    }
    return count;
}

bool PeerMonitor::is_quorum() const {
    const Count counted = count();
    return chain::is_quorum(counted.weight_here, counted.weight, context_.genesis.quorum_rule());
}

std::string PeerMonitor::count_text() const {
    const Count counted = count();
    std::string text =
        fmt::format("{} of {} members in touch", counted.members_here, counted.members);
    if (counted.weight != counted.members)
        text += fmt::format(", with {} of {} votes", counted.weight_here, counted.weight);
    return text;
}

std::vector<MissingMember> PeerMonitor::missing() const {
    std::vector<MissingMember> missing;
    if (!context_.meets_members()) return missing;
    const ledger::LedgerView reader = context_.reader();
    for (const chain::Member& member : context_.members.members) {
        if (member.id == context_.config.self || is_here(member.id)) continue;
        const auto at = peers_.find(member.id);
        const ledger::MemberNote note = ledger::note_of(reader, member.id);
        missing.push_back(
            {.id = member.id,
             .endpoint = member.endpoint,
             .since_ms = at == peers_.end() || at->second.is_here
                             ? context_.ports.clock.wall_millis()
                             : at->second.since_ms,
             .is_connected = is_reachable(member.id),
             .away_until = note.is_away(context_.head.timestamp) ? note.away_until : 0});
    }
    return missing;
}

bool PeerMonitor::reaches_a_member() const {
    return std::ranges::any_of(context_.members.members, [this](const chain::Member& member) {
        return member.id != context_.config.self && is_reachable(member.id);
    });
}

bool PeerMonitor::knows_others() const {
    return had_company_ ||
           std::ranges::any_of(context_.members.members, [this](const chain::Member& member) {
               return member.id != context_.config.self;
           });
}

// If members may lie, those that claim the block must have a third of the weight, so that one of
// them is honest.
Height PeerMonitor::others_at() const {
    std::vector<std::pair<Height, uint64_t>> claimed;
    for (const chain::Member& member : context_.members.members)
        if (const auto at = peers_.find(member.id); at != peers_.end())
            claimed.emplace_back(at->second.height, member.weight);
    std::ranges::sort(claimed, std::greater{});
    const uint64_t total = context_.members.total_weight();
    const bool may_lie = context_.genesis.quorum_rule() == chain::QuorumRule::two_thirds;
    uint64_t weight = 0;
    for (const auto& [height, of_one] : claimed) {
        weight += of_one;
        if (!may_lie || consensus::includes_honest_voter(weight, total)) return height;
    }
    return {};
}

std::vector<const PeerMonitor::Peer*> PeerMonitor::peers_with_clocks() const {
    std::vector<const Peer*> found;
    for (const chain::Member& member : context_.members.members)
        if (const auto at = peers_.find(member.id);
            at != peers_.end() && !at->second.clocks_ms.empty() && is_here(member.id))
            found.push_back(&at->second);
    return found;
}

void PeerMonitor::compare_clocks() {
    std::vector<int64_t> clocks{context_.wall_ms() - context_.monotonic_ms()};
    for (const Peer* one : peers_with_clocks()) clocks.push_back(std::ranges::max(one->clocks_ms));
    if (clocks.size() == 1) return connectivity_.common_clock_ms.reset();
    connectivity_.common_clock_ms = common_clock_of(std::move(clocks));
}

int64_t PeerMonitor::proven_clock_ahead_ms() const {
    const int64_t own = context_.wall_ms() - context_.monotonic_ms();
    std::vector<int64_t> clocks{own};
    for (const Peer* one : peers_with_clocks()) {
        const int64_t at_least = std::ranges::max(one->clocks_ms);
        clocks.push_back(one->is_clock_recent ? at_least : std::max(at_least, own));
    }
    return own - common_clock_of(std::move(clocks));
}

}  // namespace holdfast::node
