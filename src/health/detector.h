// Determines which peers are alive: README.md. Pure: the host reports what arrived and the time,
// sends the heartbeats that it gets, and calls again at `deadline`.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <optional>

#include "base/time.h"
#include "health/heartbeat.h"
#include "health/limits.h"

namespace holdfast::health {

/// How long the silence of a peer must last before it counts, learnt from the gaps before: phi
/// accrual [Hayashibara 2004]. It computes in whole microseconds, since a simulated run must be the
/// same on every machine.
class PhiAccrual {
  public:
    /// The time between two signs of life in a row.
    void add(Duration gap);

    /// A longer silence has a phi above Limits::phi_max. It is never less than for gaps of
    /// `gap_min` that vary by `deviation_min`: without this minimum, the first short delay after a
    /// long regular time would count as a failure.
    [[nodiscard]] Duration timeout(Duration gap_min, Duration deviation_min) const;

    /// For display: -log10 of the chance that a gap like those before lasts so long.
    [[nodiscard]] double phi(Duration silence, Duration gap_min, Duration deviation_min) const;

  private:
    static constexpr size_t gaps_kept = 64;
    struct GapStatistics {
        Duration mean{}, deviation{};
    };
    [[nodiscard]] GapStatistics spread(Duration gap_min, Duration deviation_min) const;

    std::array<Duration, gaps_kept> gaps_{};
    size_t count_ = 0;  ///< of all gaps ever added
};

enum class Liveness : uint8_t {
    alive,
    unreachable,  ///< by this node; another node hears it, or may
    silent,       ///< no node that answers hears it
};

class Detector {
  public:
    /// `incarnation` is above that of every earlier run, as far as the host can tell.
    Detector(NodeId self, uint64_t incarnation, Instant now);

    /// The peers to watch, without this node. A new one counts as alive, unless other nodes have
    /// `reported` it: then it is silent until it sends something.
    void watch(Instant now, const std::vector<NodeId>& peers,
               const std::vector<NodeId>& reported = {});
    /// The connected peers, by ascending id. Until the first call, all count as connected.
    void on_links(Instant now, const std::vector<NodeId>& linked);
    /// Any message.
    void on_message(Instant now, NodeId from);
    void on_heartbeat(Instant now, NodeId from, const Heartbeat& heartbeat);
    /// Whether its sender knew of this run, and heard it. Any other heartbeat may have waited while
    /// this node was down, paused or cut off.
    [[nodiscard]] bool is_recent(const Heartbeat& heartbeat) const;

    struct HeartbeatTo {
        NodeId to;
        Heartbeat heartbeat;
    };
    /// Updates the state of all peers, and returns the heartbeats to send. `last_sent_at` is when
    /// each peer was last sent anything.
    std::vector<HeartbeatTo> tick(Instant now, const std::map<NodeId, Instant>& last_sent_at);
    [[nodiscard]] Instant deadline() const { return wake_at_; }

    /// As of the last tick. A peer that is not watched counts as alive.
    [[nodiscard]] Liveness liveness(NodeId peer) const;
    [[nodiscard]] uint64_t incarnation() const { return incarnation_; }
    /// The highest that the peer has reported; 0 if none.
    [[nodiscard]] uint64_t incarnation_of(NodeId peer) const;

  private:
    struct Peer {
        Instant last_seen;  ///< any message
        Instant sample_at;  ///< the sign of life from which the next gap is measured
        PhiAccrual accrual = {};
        std::optional<Instant> unlinked_at = {};
        uint64_t incarnation = 0;
        std::optional<Instant> suspected_at = {};
        Liveness liveness = Liveness::alive;
        bool is_reported = false;
        std::optional<Instant> heartbeat_at = {};  ///< when it sent `unreachable`; null: never
        std::vector<NodeId> unreachable = {};
        bool reply_requested = false;  ///< for a heartbeat of this node
    };
    void note_own_pause(Instant now);
    /// The time until which it counts as alive without further messages.
    [[nodiscard]] Instant timeout_at(const Peer& peer) const;
    [[nodiscard]] bool is_vouched_for(NodeId id, const Peer& peer) const;
    void update_liveness(Instant now, NodeId id, Peer& peer);

    NodeId self_;
    uint64_t first_incarnation_, incarnation_;
    Instant wake_at_;    ///< when the host must call `tick` at the latest
    Instant repeat_at_;  ///< the next heartbeat to all, even without news: one may have been lost
    std::map<NodeId, Peer> peers_;
};

}  // namespace holdfast::health
