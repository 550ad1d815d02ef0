// This node as one of the voters: whether its journal lets it vote, which leader it hears, and when
// it campaigns itself. It knows no log: that is the engine's.
#pragma once

#include <algorithm>

#include "base/random.h"
#include "consensus/crash_faults/messages.h"
#include "consensus/engine.h"
#include "consensus/seats.h"

namespace holdfast::consensus {

/// A poller asks whether it could win an election, before it disturbs others as a candidate.
enum class Role : uint8_t { follower, poller, candidate, leader };

struct ThisNode {
    /// `incarnation` and `health` are those of its journal. Unless that is intact, the node votes
    /// again only as a new voter.
    ThisNode(NodeId node, uint64_t incarnation, JournalHealth health, const Members& members);

    /// Decides as which voter the node acts from now on. `restored` starts as that of an empty
    /// journal. `restore_state()` combines the records, and `decode` reads a single one.
    template <class RestoredState, class Restore, class Decode>
    void read_journal(const std::vector<JournalRecord>& records, JournalHealth health,
                      RestoredState& restored, Restore restore_state, Decode decode) {
        for (const JournalRecord& one : records) restored.last = std::max(restored.last, one.token);
        if (health == JournalHealth::damaged) {
            // Its records are not used. But if they show that this very incarnation has sent
            // messages, its promises are lost.
            const bool used_identity = std::ranges::any_of(records, [&](const JournalRecord& one) {
                const auto record = decode(*one.bytes);
                return !record || (record->hard_state && record->hard_state->identity.incarnation ==
                                                             identity.incarnation);
            });
            if (used_identity) lose_promises();
        } else if (!records.empty()) {
            if (auto read = restore_state()) {
                restored = std::move(*read);
                resume(restored.hard_state.identity);
            } else {
                lose_promises();
            }
        }
        restored.hard_state.identity = identity;
        boot = ++restored.hard_state.boot;
    }
    void start(uint64_t seed, Duration timeout, Instant at);

    [[nodiscard]] bool leads() const { return role == Role::leader; }
    [[nodiscard]] bool sits_in(const Seat& seat) const {
        return seat.id == id && matches_seat(seat, identity);
    }

    [[nodiscard]] BootId boot_id() const { return {identity.incarnation, boot}; }

    void restart_election_timer();
    /// Call it after each step, with the term or round, and the newest delivered block. The
    /// time-out grows while elections bring no block.
    void note_progress(uint64_t view, Height delivered);
    /// The time-out that applies while blocks become final.
    void set_usual_timeout(Duration timeout);
    /// A leader sent a message. True if it is another one than before.
    bool note_leader(NodeId from);
    [[nodiscard]] bool has_live_leader() const;
    /// If the connection to its leader has closed, it supports other candidates at once, and
    /// campaigns soon. A poll fails while a majority still hears that leader.
    void note_neighbours(const std::vector<NodeId>& reachable);
    /// What the host reports of itself: that it stops, or how its execution keeps up.
    void note_host(AdminAction action);
    /// How long its execution has been too far behind to propose.
    [[nodiscard]] Duration execution_lag() const { return now - lags_since_.value_or(now); }
    /// It does not follow an order to campaign.
    [[nodiscard]] bool declines_to_lead() const { return is_stopping || lags_since_.has_value(); }
    [[nodiscard]] bool is_resting() const { return now < rests_until; }
    /// `as` a poller or candidate.
    void campaign(Role as);
    /// It has won an election.
    void lead();
    /// False unless the ledger has decided on newer members.
    bool learn(const Members& members);

    /// Its role, its leader, and why it abstains. `is_seat_in_force`: no quorum without this seat
    /// is needed any more. Until then it is no follower: operators would stop the next member.
    [[nodiscard]] EngineStatus status(bool has_seat, bool is_seat_in_force) const;

    /// As consensus/digest.h describes.
    void digest(ByteWriter& out) const;

    NodeId id;
    SenderId identity;
    uint64_t boot = 0;  ///< number of starts with this journal
    std::string note;   ///< why it may abstain, with the repair
    Members desired;    ///< the newest that the ledger has decided on

    Instant now;
    Duration election_timeout{};
    Random random{0};  ///< for election timeouts

    Role role = Role::follower;
    NodeId leader;  ///< 0: unknown
    Instant leader_last_seen, election_at;
    Instant leader_since;      ///< since when it leads itself
    bool is_stopping = false;  ///< then it votes, but does not campaign
    /// It was too slow to lead. Until then, it campaigns only if no other member does.
    Instant rests_until = Instant::min();

  private:
    /// The journal was written under this identity.
    void resume(const SenderId& before);
    /// The node must never act as the voter again that this journal was.
    void lose_promises() { identity = {.incarnation = 0, .rejoined = true}; }
    void adjust_timeout();

    Duration usual_timeout_{};
    uint64_t attempts_ = 0;  ///< to elect a leader, since the last block
    uint64_t view_seen_ = 0;
    Height delivered_seen_;
    bool is_leader_lost_ = false;        ///< the connection closed after the leader's last message
    std::optional<Instant> lags_since_;  ///< of execution
};

/// Timers that run go on as they are.
void tune(auto& config, ThisNode& self, const TimingChanged& now) {
    config.election_timeout = now.election_timeout;
    self.set_usual_timeout(now.election_timeout);
    config.heartbeat = now.heartbeat;
    config.payload_bytes_max = now.payload_bytes_max;
}

}  // namespace holdfast::consensus
