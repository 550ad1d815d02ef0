// The members whose turns are not worth waiting for: those that ask to be skipped, and those that
// missed a turn and have not kept up since. These are guesses, on which no promise depends. They
// cover less than a third of the weight, or else none counts.
#pragma once

#include "consensus/bft/pending_state.h"

namespace holdfast::bft {

/// A request to be skipped counts for this long, unless it is repeated.
inline constexpr Duration skip_request_duration = 1s;

class Laggards {
  public:
    /// Forgets the nodes that are no voters of the epoch.
    void keep_voters(const Epoch& epoch);
    void on_view(EpochView entered, Instant now);
    /// Of a voter, which may be this node.
    void on_request(NodeId from, SkipReason reason, Instant now);
    void on_missed_turn(NodeId leader);
    void on_message(NodeId from, Instant now);
    /// A vote shows that its sender keeps up, unless its view ended more than `timeout` ago.
    void on_vote(NodeId from, EpochView place, Instant now, Duration timeout);

    /// The member asks to be skipped, and not too many do.
    [[nodiscard]] bool is_excused(NodeId id, const Epoch& epoch, Instant now) const;
    /// The member has not kept up since it missed a turn, and not too many are late or ask.
    [[nodiscard]] bool is_late(NodeId id, const Epoch& epoch, Instant now) const;
    /// Whether the request of `self` fits next to those of the others. If several members begin to
    /// ask at once, the lower ids continue.
    [[nodiscard]] bool has_capacity_for(NodeId self, const Epoch& epoch, Instant now) const;
    /// What the member gives as its reason now.
    [[nodiscard]] SkipReason reason_of(NodeId id, Instant now) const;
    /// The member missed a turn, and has been heard for a while without keeping up.
    [[nodiscard]] bool trails(NodeId id, Instant now) const;

  private:
    struct Request {
        SkipReason reason = SkipReason::none;
        Instant until;
    };
    struct MissedTurn {
        std::optional<Instant> first_seen_at;  ///< since the turn
        uint64_t first_seen_after = 0;         ///< so many views
        Instant last_seen_at;
        bool trails = false;
        /// It has been heard for so long that it gets another turn, even without a timely vote.
        [[nodiscard]] bool is_forgiven() const;
    };
    struct ViewStart {
        EpochView place;
        Instant at;
    };

    std::map<NodeId, Request> requests_;
    std::map<NodeId, MissedTurn> missed_;
    std::deque<ViewStart> starts_;  ///< the newest
    uint64_t views_ = 0;            ///< entered so far
};

}  // namespace holdfast::bft
