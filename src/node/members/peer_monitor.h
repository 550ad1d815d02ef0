// Which members are in contact with this node, since when the others are not, and which blocks they
// have. It learns this from connections and messages, and sends heartbeats (health/detector.h).
#pragma once

#include <deque>
#include <map>

#include "base/log_gate.h"
#include "health/detector.h"
#include "node/shared/context.h"

namespace holdfast::node {

class PeerMonitor {
  public:
    /// Gets the members that no node hears, after each change.
    using OnSilent = std::function<void(const std::vector<NodeId>&)>;

    PeerMonitor(const Context& context, Connectivity& connectivity, OnSilent silent);

    /// All peers that this node can reach. Until the first call, all count as reachable.
    void on_neighbours(std::vector<NodeId> reachable);
    void on_message(NodeId from, const Message& message);
    /// A block was executed: each member that takes part has a reason to send something.
    void on_progress() { progress_at_ = context_.now(); }
    /// Notes and logs which members have come and gone.
    void look();
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;

    struct Count {
        uint64_t members = 0, members_here = 0;  ///< this node included
        uint64_t weight = 0, weight_here = 0;
    };
    [[nodiscard]] Count count() const;
    /// The members in contact can decide something.
    [[nodiscard]] bool is_quorum() const;
    /// "2 of 4 members in touch".
    [[nodiscard]] std::string count_text() const;
    [[nodiscard]] std::vector<MissingMember> missing() const;
    [[nodiscard]] bool reaches_a_member() const;
    [[nodiscard]] bool reaches_no_peer() const { return reachable_ && reachable_->empty(); }
    /// There are or were other peers.
    [[nodiscard]] bool knows_others() const;
    /// The newest block that the others have, by the report of an honest member; 0 if none has
    /// reported.
    [[nodiscard]] Height others_at() const;

  private:
    struct Peer {
        Instant last_seen;  ///< a message that only a member that takes part sends
        Height height;      ///< its newest block, by its last report
        /// Its clock, less this machine's monotonic one. A late message makes the clock seem
        /// behind, so the highest of the last values is the best.
        std::deque<int64_t> clocks_ms;
        void note_clock(int64_t clock_ms);
        /// When its connection was lost last. If it is back at once, the member was not away: two
        /// dials at the same time replace each other.
        std::optional<Instant> lost_at;
        WallMillis lost_ms = 0;
        bool is_here = false;
        WallMillis since_ms = 0;  ///< when that changed last
        LogGate gate;
    };
    Peer& peer(NodeId id);
    [[nodiscard]] bool is_reachable(NodeId id) const;
    [[nodiscard]] bool is_silent(const Peer& peer) const;
    [[nodiscard]] bool is_here(NodeId id) const;
    void log_change(NodeId id, const Peer& peer, uint64_t changes) const;

    void watch_members();
    void compare_clocks();

    const Context& context_;
    Connectivity& connectivity_;
    OnSilent silent_;
    health::Detector detector_;
    std::optional<uint64_t> watched_epoch_;  ///< of the members that it watches
    std::vector<NodeId> reported_silent_;
    std::optional<std::vector<NodeId>> reachable_;  ///< by ascending id
    bool had_company_ = false;
    Instant progress_at_;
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
