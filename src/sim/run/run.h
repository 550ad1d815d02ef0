// A run in progress: the world with everything in it. Other code starts it through world.h.
#pragma once

#include <memory>

#include "sim/run/clients.h"
#include "sim/run/fault_atlas.h"
#include "sim/run/run_script.h"
#include "sim/run/world.h"
#include "sim/world/twins.h"

namespace holdfast::sim {

/// What a simulated ledger needs from outside of its world. Private ledgers do (src/sim/private):
/// the ledger that orders their payloads has a world of its own.
class ExternalWorld {
  public:
    virtual ~ExternalWorld() = default;
    /// Adds to the genesis, before anything starts.
    virtual void complete(chain::Genesis& /*genesis*/) {}
    /// Null: that of the engine.
    virtual std::unique_ptr<FaultAtlas> make_atlas(const FaultAtlas::Machines& /*machines*/) {
        return nullptr;
    }
    /// If true, `take` gets what nodes send, and not the network.
    [[nodiscard]] virtual bool takes_messages() const { return false; }
    virtual void take(Machine& /*from*/, NodeId /*to*/, const Buffer& /*message*/) {}
    /// Faults last until this is true, and at least as long as planned.
    [[nodiscard]] virtual bool may_heal() const { return true; }
    /// How much longer than other ledgers this one may take for its progress.
    [[nodiscard]] virtual Duration progress_timeout() const { return {}; }
};

class Run final : public RunView {
  public:
    Run(const Plan& plan, const RunOptions& options);
    ~Run() override;
    Run(const Run&) = delete;
    Run& operator=(const Run&) = delete;

    /// When the next event is due; at once if it has not begun.
    [[nodiscard]] Duration next_event() const { return schedule_.next().value_or(Duration{}); }
    /// Handles one event, and what the course does after it; false once the run is over.
    bool step();
    /// The result so far.
    [[nodiscard]] Outcome outcome() const;
    /// Reports a failed CHECK of production code as a violation.
    void check_failed(std::string_view message);
    /// A node passed the coverage point (HF_SOMETIMES).
    void on_coverage_point(std::string_view point);

    // For linked ledgers (linked.h).
    void add(std::unique_ptr<Checker> checker) { watch_.add(std::move(checker)); }
    /// Once everything else is done, the run continues until each `is_over` returns true.
    void outlast(std::function<bool()> is_over) { ends_.push_back(std::move(is_over)); }
    [[nodiscard]] bool is_outlasting() const { return is_outlasting_; }
    /// False while progress is demanded: nothing else may delay its clients then.
    [[nodiscard]] bool takes_calls() const { return !is_healed_ || is_outlasting_; }
    [[nodiscard]] bool is_broken() const { return !watch_.violations().empty(); }
    [[nodiscard]] bool is_healed() const { return is_healed_; }
    /// Another ledger's world acts on this one, at its own time.
    void visit(Duration now, const std::function<void()>& action);
    /// A transaction that no client of this run sends.
    void made(const Hash32& transaction) { watch_.made(transaction); }
    void broke(std::string_view rule, std::string what) { watch_.violation(rule, std::move(what)); }
    [[nodiscard]] const Network& network() const { return network_; }
    [[nodiscard]] Schedule& schedule() { return schedule_; }
    [[nodiscard]] Clients& clients() { return clients_; }
    [[nodiscard]] const Clients::Machines& machines() const { return machines_; }

    // Stage
    [[nodiscard]] const Plan& plan() const override { return plan_; }
    [[nodiscard]] const chain::Genesis& genesis() const override { return genesis_; }
    [[nodiscard]] Duration now() const override { return schedule_.now(); }
    [[nodiscard]] std::vector<NodeId> nodes() const override;
    [[nodiscard]] NodeView view(NodeId node) const override;
    [[nodiscard]] std::vector<NodeId> core() const override;
    [[nodiscard]] bool are_all_healed() const override { return core_ == nodes(); }

  private:
    [[nodiscard]] const Machine* newest_machine() const;
    [[nodiscard]] bool is_candidate(NodeId id, const Machine& machine) const;
    [[nodiscard]] std::vector<NodeId> followers() const;
    void set_the_stage();
    void add_twin(NodeId byzantine_node);
    void split_honest_nodes();
    void keep_misbehaving();

    // run_script.cpp
    RunScript course();
    /// The next wait of the course lasts until `until` is true, a rule is broken, or time is up.
    void play(Duration deadline, std::function<bool()> until);
    [[nodiscard]] bool is_wait_over();
    void handle_next();
    void choose_core();
    void heal(const std::vector<NodeId>& nodes);
    void upgrade(Machine& machine);
    [[nodiscard]] bool can_old_programs_arrive() const;
    [[nodiscard]] bool old_programs_arrived() const;
    void demand_progress();
    /// Clocks matter if other ledgers depend on them.
    [[nodiscard]] bool needs_true_time() const { return plan_.is_pow() || !ends_.empty(); }
    [[nodiscard]] Duration progress_timeout() const;
    [[nodiscard]] bool settled(std::optional<Height>& goal) const;
    [[nodiscard]] bool are_in_touch() const;
    /// Whether no progress can be demanded. Otherwise a rule is broken.
    [[nodiscard]] bool judge_standstill(bool everybody);
    [[nodiscard]] std::string hopeless();
    [[nodiscard]] std::string picture() const;

    // faults.cpp
    void help_stuck_nodes();
    [[nodiscard]] bool has_a_source(const Machine& machine) const;
    void configure_members(Machine& machine);

    // faults.cpp
    void begin(const Fault& planned);
    /// From now on it waits for its coverage point, or for its time.
    void lie_in_wait(const Fault& fault);
    [[nodiscard]] bool waits_for(const Fault& fault, const Machine& machine) const;
    void carry_out(Fault fault);
    void continue_ambush(const Fault& struck);

    // faults.cpp
    [[nodiscard]] NodeId leader() const;
    void begin(const Operation& operation);
    void judge_committee(const ledger::Executed& executed);
    [[nodiscard]] std::string strike(const Fault& fault);
    [[nodiscard]] std::string strike_process(const Fault& fault, Machine& machine);
    [[nodiscard]] std::string stop(Machine& machine, Duration down);
    void kill_once_handed_over(Machine& machine, Duration latest, Duration down);
    [[nodiscard]] std::string strike_disk(const Fault& fault, Machine& machine);
    [[nodiscard]] std::string strike_pieces(const Fault& fault, Machine& machine);
    [[nodiscard]] bool are_pieces_spare(NodeId without) const;
    [[nodiscard]] bool has_keeper_without(NodeId leaving) const;
    [[nodiscard]] std::string leap(Duration time);
    void change_hash_rate(const Fault& fault, Machine& machine);
    void back_up();
    [[nodiscard]] std::string restore(const Fault& fault);
    [[nodiscard]] std::string strike_clock(const Fault& fault, Machine& machine);
    [[nodiscard]] std::string operate(const Fault& fault, Machine& machine);
    void later(Duration after, std::function<void()> action);
    void kill(Machine& machine, CrashCause why, Duration down);
    void on_dying(const Machine& machine);
    void restart_later(NodeId node, Duration after);

    const Plan plan_;
    RunOptions options_;
    chain::Genesis genesis_;
    Schedule schedule_;
    Network network_;
    ObserverList watch_;
    RunContext context_;
    std::map<NodeId, std::unique_ptr<Machine>> machines_;
    std::map<NodeId, std::unique_ptr<TwinSet>> twins_;  ///< of dishonest members
    Clients clients_;
    std::unique_ptr<FaultAtlas> atlas_;
    RunScript course_;
    Duration deadline_{};  ///< of the wait that the course is in
    std::function<bool()> until_;
    std::vector<std::function<bool()>> ends_;
    bool is_outlasting_ = false;
    bool is_done_ = false;  ///< the last wait ended before its time
    std::vector<Fault> faults_at_points_;
    struct TriggeredFaults {
        std::deque<Fault> left;  ///< the first one lies in wait
        NodeId victim{1};
        uint64_t struck = 0;
    };
    std::map<uint64_t, TriggeredFaults> ambushes_;
    uint64_t newest_members_ = 0;  ///< their epoch
    bool is_healed_ = false;       ///< the faults are over
    bool killing_ = false;         ///< by the plan, which also says when it starts again
    std::vector<NodeId> core_;
    std::map<NodeId, Height> seen_at_;  ///< their heads, when operators last looked
    std::map<NodeId, std::shared_ptr<env::MemoryStore>> backups_;
    uint64_t events_ = 0;
    bool unrecoverable_ = false;
    uint64_t newest_committee_ = 0;
    Height misread_;                    ///< the highest that old programs executed by old rules
    bool is_committee_broken_ = false;  ///< a third of one is dishonest: no rule holds any more
};

}  // namespace holdfast::sim
