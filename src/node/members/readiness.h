// Whether this node would acknowledge a transaction now, and if not, why: one verdict for the API,
// the metrics and the log. It changes nothing, and sends no messages.
#pragma once

#include <functional>

#include "node/members/peer_monitor.h"

namespace holdfast::node {

class Readiness {
  public:
    /// What the rest of the node knows.
    struct Facts {
        NodeId leader;     ///< null id: none known
        std::string role;  ///< the engine's name for it
        std::string note;  ///< by the engine, if something is unusual
        NodeState state = NodeState::running;
        Height target;                      ///< while syncing, else 0
        Height delivered;                   ///< by the engine, whether executed or not
        Height last = {};                   ///< that the engine has, whether delivered or not
        std::string_view left_behind = {};  ///< Finality::left_behind
    };

    Readiness(const Context& context, Connectivity& connectivity, std::function<Facts()> facts,
              PeerMonitor::OnSilent silent);

    void on_neighbours(std::vector<NodeId> reachable);
    void on_message(NodeId from, const Message& message);
    /// The head has moved.
    void on_progress();
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const {
        return std::min(look_at_, contact_.deadline().value_or(look_at_));
    }

    /// Whether the ledger may have gone on without this node, as far as it has noticed. Not for a
    /// node that was restored for look-ups: its users want the past.
    [[nodiscard]] bool may_be_outdated() const;
    void describe(NodeStatus& status) const;
    [[nodiscard]] std::vector<MissingMember> missing() const { return contact_.missing(); }
    /// The height that members have reported: enough of them that one is honest.
    [[nodiscard]] Height members_at() const { return contact_.others_at(); }

  private:
    enum class NotReadyReason : uint8_t {
        none,
        alone,  ///< with proof of work: the node still works
        starting,
        catching_up,
        no_quorum,
        no_leader,
        standstill,
        not_a_member,
        removed
    };
    struct Verdict {
        NotReadyReason reason = NotReadyReason::none;
        std::string why;
        /// Only if it says more than `reason`, because the repair differs.
        std::optional<ProblemKind> special = {};
        [[nodiscard]] ProblemKind kind() const;
        [[nodiscard]] bool has_quorum() const {
            return reason != NotReadyReason::no_quorum && reason != NotReadyReason::no_leader &&
                   reason != NotReadyReason::standstill;
        }
    };
    [[nodiscard]] Verdict judge() const;
    [[nodiscard]] Phase phase_of(const Verdict& verdict, const NodeStatus& status) const;
    [[nodiscard]] Verdict judge_open(const Facts& facts) const;
    [[nodiscard]] Verdict judge_private(const Facts& facts) const;
    [[nodiscard]] Verdict judge_restored(const Facts& facts) const;
    [[nodiscard]] Verdict judge_observer(const Facts& facts) const;
    [[nodiscard]] Verdict judge_outsider(const Facts& facts) const;
    [[nodiscard]] std::string why_it_waits_for_its_seat() const;
    [[nodiscard]] std::optional<Verdict> judge_company(const Facts& facts) const;
    [[nodiscard]] std::optional<Verdict> judge_distance(const Facts& facts) const;
    [[nodiscard]] std::optional<Verdict> judge_progress(const Facts& facts) const;
    [[nodiscard]] Verdict judge_replay(const Facts& facts) const;
    [[nodiscard]] bool may_have_missed_blocks() const;
    /// The newest block that any node is known to have.
    [[nodiscard]] Height newest(const Facts& facts) const;
    [[nodiscard]] bool lacks_company() const;
    [[nodiscard]] bool is_elected() const;
    [[nodiscard]] Duration standstill_after() const;
    void look_at_distance(const Facts& facts);
    void look_at_seat();
    void look_at_leader(NodeId leader);
    void look_at_verdict();
    void look_at_clock();
    void look_at_ledger_time();
    [[nodiscard]] std::string time_ahead_text() const;

    struct ClockReading {
        Instant at;
        WallMillis wall_ms = 0;
    };
    [[nodiscard]] ClockReading moment() const {
        return {.at = context_.now(), .wall_ms = context_.ports.clock.wall_millis()};
    }

    const Context& context_;
    std::function<Facts()> facts_;
    PeerMonitor contact_;
    Instant look_at_;
    ClockReading started_, progress_;
    bool has_moved_ = false;             ///< the head, since the start
    mutable bool has_replayed_ = false;  ///< once true, new blocks in flight do not change it
    ClockReading led_;                   ///< when a leader was known last
    ClockReading lacking_;               ///< since when too few members are in contact
    bool lacks_ = false;
    std::optional<Instant> cut_off_at_;  ///< the last time that it saw no working ledger
    /// The ledger's newest block at that time. Until the head has reached it, this node is behind.
    Height target_;
    Instant target_set_at_;
    std::optional<Height> removed_at_;
    std::optional<Height> given_up_after_;   ///< by a recovery; null: it was not
    std::optional<uint64_t> outside_epoch_;  ///< of the members that were searched for it

    NodeId leader_logged_;
    LogGate leader_gate_, gate_, clock_gate_, time_gate_;
    bool is_time_ahead_ = false;
    bool is_clock_off_ = false;
    NotReadyReason seen_ = NotReadyReason::starting;
};

/// The block that removed `id` from the members last; null if it is a member, or never was.
std::optional<Height> removed_at(const ledger::LedgerView& reader, NodeId id);

}  // namespace holdfast::node
