// The operators of a ledger after a loss. Each stops its node, runs `holdfast recover`, does what
// the progress shows, repeats the command after an interruption, and starts its node in the end.
// They phone each other, so they know which machines are gone, and find out which member is
// dishonest.
#pragma once

#include "sim/recover/recover_command.h"
#include "sim/recover/recovery_rules.h"

namespace holdfast::sim {

class Consortium {
  public:
    /// All must outlive it.
    Consortium(LedgerSite& site, Script& script, CommandNetwork& network, RecoveryRules& rules);
    Consortium(const Consortium&) = delete;
    Consortium& operator=(const Consortium&) = delete;

    /// What the operators know, and what hinders them, after one loss.
    struct Loss {
        chain::MemberSet members;  ///< before it
        std::set<NodeId> away;     ///< down, with operators that cannot be reached
        NodeId forger;
        /// Its operator leaves once its command has stored a plan, and is away from then on.
        NodeId distracted;
        uint64_t interruptions = 0;  ///< that are still to come
        /// The first member that stores a plan is cut off, and the other operators hesitate.
        bool isolates_first = false;
    };
    /// The operators of `first` begin at once. The others do when their node blocks a plan.
    void begin(Loss loss, const std::vector<NodeId>& first);
    /// The operator runs the command soon, unless it is at it.
    void call(NodeId id);
    /// An operator that was away is back. It runs the command, or only starts its node.
    void bring_back(NodeId id, bool runs_command);
    /// Its node stays down until its operator starts it.
    void hold(NodeId id) { operator_of(id).is_held = true; }
    void lose_machine(NodeId id);
    /// The store is replaced by an empty one. The command takes the newest backup instead.
    void lose_store(NodeId id);
    void lose_journal(NodeId id);

    [[nodiscard]] RecoveryFiles& files(NodeId id) { return operator_of(id).files; }
    [[nodiscard]] bool is_gone(NodeId id) const { return gone_.contains(id); }
    [[nodiscard]] const std::set<NodeId>& away() const { return loss_.away; }
    /// Its machine is gone soon afterwards.
    [[nodiscard]] bool has_left_out_forger() const { return named_.contains(loss_.forger); }
    static constexpr Duration forger_leaves_within = 20s;
    /// No operator that can be reached has anything left to do.
    [[nodiscard]] bool is_idle() const;
    /// What each command shows, for a violation.
    [[nodiscard]] std::string picture() const;

  private:
    struct Operator {
        NodeId id;
        RecoveryFiles files;
        RecoverOptions options;
        bool is_held = false, has_begun = false;
        std::optional<Duration> starts_at;  ///< the command
        std::unique_ptr<RecoverCommand> command;
        node::RecoveryStage stage{};
        Duration stage_since{}, acts_at{};
        /// Since when each source has blocked the plan.
        std::map<NodeId, Duration> blocking_since;
    };
    Operator& operator_of(NodeId id) { return operators_.at(id); }
    void step(Operator& one);
    void start_command(Operator& one);
    void repeat_command(Operator& one);
    void start_node(Operator& one);
    void on_failure(Operator& one);
    void on_new_stage(Operator& one);
    void act(Operator& one);
    void confirm(Operator& one, const Hash32& name);
    /// Returns whether the options have changed.
    bool handle_source(Operator& one, const node::SourceProgress& source, Duration blocking_for);
    void collect_approvals(Operator& one);
    void note_signature(const Operator& shown_by, const crypto::RecoverableSignature& signature);
    void abandon_plans();
    [[nodiscard]] bool may_have_discarded_blocks(NodeId id) const;
    void discard_data(NodeId id);

    LedgerSite& site_;
    Script& script_;
    CommandNetwork& network_;
    RecoveryRules& rules_;
    std::map<NodeId, Operator> operators_;
    Loss loss_;
    std::set<NodeId> gone_;
    std::set<NodeId> named_;  ///< in any `--without` since the loss
    std::set<NodeId> ever_named_;
    /// The signatures that operators have made since the loss, by the plan's name.
    std::map<Hash32, std::vector<crypto::RecoverableSignature>> signatures_;
    std::set<Hash32> approved_;
};

}  // namespace holdfast::sim
