// Which members are in contact with this node, since when the others are not, and which blocks they
// have. It learns this from connections and messages, and sends heartbeats (health/detector.h).
#pragma once

#include <deque>
#include <map>

#include "base/log.h"
#include "health/detector.h"
#include "node/shared/context.h"

namespace holdfast::node {

/// A member is *in touch* if three things hold: it has a connection, the failure detector finds it
/// alive, and it takes part while blocks are executed. The last excludes a node that has stopped
/// but still serves requests. These findings affect the status, the turns of leaders and the choice
/// of sources, but never safety. None is stored, so after a restart they are made again.
class PeerMonitor {
  public:
    /// Gets the members from which neither this node nor any node that it asks receives anything,
    /// each time that list changes.
    using OnSilent = std::function<void(const std::vector<NodeId>&)>;

    PeerMonitor(const Context& context, Connectivity& connectivity, OnSilent silent);

    /// All peers that this node can reach. Until the first call, all count as reachable.
    void on_neighbours(std::vector<NodeId> reachable);
    void on_message(NodeId from, const Message& message);
    /// Call it when the head moves. Each member that takes part then has a reason to send
    /// something.
    void on_progress() { progress_at_ = context_.now(); }
    /// Compares the clocks, and notes and logs which members have come and gone.
    void look();
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;

    struct Count {
        uint64_t members = 0, members_here = 0;  ///< this node included
        uint64_t weight = 0, weight_here = 0;
    };
    [[nodiscard]] Count count() const;
    /// Whether the members in touch, this node included, are a quorum.
    [[nodiscard]] bool is_quorum() const;
    /// "2 of 4 members in touch".
    [[nodiscard]] std::string count_text() const;
    [[nodiscard]] std::vector<MissingMember> missing() const;
    [[nodiscard]] bool reaches_a_member() const;
    [[nodiscard]] bool reaches_no_peer() const { return reachable_ && reachable_->empty(); }
    /// Whether the ledger has other members, or this node has ever had a peer.
    [[nodiscard]] bool knows_others() const;
    /// The newest block that the other members report. If members may lie, it is the newest that an
    /// honest one must have. It is 0 if too few have reported.
    [[nodiscard]] Height others_at() const;
    /// Like `Context::clock_ahead_ms`, but a heartbeat that may have waited is no evidence. Such a
    /// heartbeat makes this clock seem ahead: that is safe for a block's time, but not for a
    /// report.
    [[nodiscard]] int64_t proven_clock_ahead_ms() const;

  private:
    struct Peer {
        /// When the peer last sent a message of its engine or an attestation. A new connection
        /// resets it, so that the peer has time to send one.
        Instant last_seen;
        Height height;  ///< its newest block, by its last attestation or reply with blocks
        /// The peer's wall clock minus this machine's monotonic clock, for its last heartbeats. A
        /// delayed heartbeat makes the clock seem behind, so the highest value is the best.
        std::deque<int64_t> clocks_ms;
        void note_clock(int64_t clock_ms);
        bool is_clock_recent = false;  ///< see `Detector::is_recent`, for its last heartbeat
        /// When its connection was last lost, by the monotonic clock and by the wall clock. The
        /// peer still counts as reachable for a moment, because two nodes that dial each other at
        /// the same time replace their connection.
        std::optional<Instant> lost_at;
        WallMillis lost_ms = 0;
        /// Whether the member was in touch at the last `look`. It only serves to notice changes:
        /// counts use the function `is_here`.
        bool is_here = false;
        WallMillis since_ms = 0;  ///< when `is_here` last changed
        LogGate gate;
    };
    Peer& peer(NodeId id);
    [[nodiscard]] bool is_reachable(NodeId id) const;
    [[nodiscard]] bool is_silent(const Peer& peer) const;
    [[nodiscard]] bool is_here(NodeId id) const;
    void log_change(NodeId id, const Peer& peer, uint64_t changes) const;

    void watch_members();
    void compare_clocks();
    /// The members in touch that have sent their time.
    [[nodiscard]] std::vector<const Peer*> peers_with_clocks() const;

    const Context& context_;
    Connectivity& connectivity_;
    OnSilent silent_;
    health::Detector detector_;
    /// The epoch of the members that the detector watches. Each tick compares it with the context,
    /// so a change of members needs no notice, whether a block or a snapshot brought it. Null: this
    /// node has no seat or the members do not vote, so no member is watched.
    std::optional<uint64_t> watched_epoch_;
    std::vector<NodeId> reported_silent_;  ///< what `silent_` was last called with
    /// The peers with a connection, by ascending id. Null until the network first reports them.
    std::optional<std::vector<NodeId>> reachable_;
    bool had_company_ = false;  ///< some peer was reachable since the start
    /// When the head last moved. A member's silence is measured up to this moment, and not up to
    /// now. So on a ledger that stands still, no member is blamed for sending nothing.
    Instant progress_at_;
    /// An entry is dropped once its peer is neither a member nor reachable.
    std::map<NodeId, Peer> peers_;
};

/// A few changes have a line each; many have one line a minute.
inline LogGate news_gate() {
    constexpr uint64_t lines_max = 6;
    return LogGate(60s, lines_max);
}
/// " (3 changes since the last line)", or nothing if there was one.
std::string changes_text(uint64_t changes);

}  // namespace holdfast::node
