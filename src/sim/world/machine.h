// One machine: a disk, clocks, a socket, and the process that runs on it, if any. Each process has
// a production node with everything it needs, and a kill switch.
#pragma once

#include <array>
#include <memory>

#include "env/clock.h"
#include "node/members/recovery.h"
#include "node/node.h"
#include "node/shared/config.h"
#include "session/session.h"
#include "sim/world/byzantine_node.h"
#include "sim/world/disk.h"
#include "sim/world/network.h"
#include "sim/world/observer_list.h"
#include "sim/world/schedule.h"

namespace holdfast::sim {

/// A machine's clocks: one that drifts and one that also jumps.
class VirtualClock final : public env::Clock {
  public:
    explicit VirtualClock(const Schedule& schedule) : schedule_(schedule) {}

    [[nodiscard]] Instant now() const override {
        return base_ + (schedule_.now() - anchor_) * rate_ / 1000;
    }
    [[nodiscard]] WallMillis wall_millis() const override {
        constexpr int64_t start_ms = 1'700'000'000'000;
        const int64_t ms = start_ms + now().time_since_epoch() / 1ms + wall_offset_ms_;
        return static_cast<WallMillis>(ms);
    }
    /// Real time at which this clock will show `local`.
    [[nodiscard]] Duration when(Instant local) const {
        if (local <= now()) return schedule_.now();
        return anchor_ + ((local - base_) * 1000 + Duration(rate_ - 1)) / rate_;
    }
    /// Runs `per_mille` of real time from now on; above 0.
    void set_rate(int64_t per_mille) {
        base_ = now();
        anchor_ = schedule_.now();
        rate_ = per_mille;
    }
    void step_wall(int64_t ms) { wall_offset_ms_ += ms; }
    /// So much more time has passed, on both clocks and in the world.
    void leap(Duration time) {
        base_ += time;
        leapt_ += time;
    }
    /// The operator corrects the wall clock.
    void correct_wall_clock() {
        wall_offset_ms_ = (Instant(start + leapt_ + schedule_.now()) - now()) / 1ms;
    }

  private:
    const Schedule& schedule_;
    static constexpr Duration start{1'000'000};
    Instant base_{start};
    Duration anchor_{}, leapt_{};
    int64_t rate_ = 1000;
    int64_t wall_offset_ms_ = 0;
};

class Machine;

/// What all machines of a run share.
struct RunContext {
    const Plan& plan;
    const chain::Genesis& genesis;
    Hash32 genesis_hash;
    Schedule& schedule;
    Network& network;
    ObserverList& watch;
    /// A block was executed somewhere: for clients that wait for receipts.
    std::function<void(NodeId, const ledger::Executed&)> executed;
    /// A process is about to be destroyed.
    std::function<void(const Machine&)> dying;
    /// The machine's program does not know the rules in force, and has stopped for that reason.
    std::function<void(Machine&)> outdated;
    /// The machine on which production code runs at the moment, or null.
    Machine* acting = nullptr;
    /// Takes what nodes send, if that does not go through the network. May be empty.
    std::function<void(Machine&, NodeId to, const Buffer& message)> elsewhere = {};
    /// Whether the node that starts now gets its voting keys. Empty: each one does.
    std::function<bool(const Machine&)> may_sign = {};
    /// The settings of the nodes that start without a vote.
    std::map<NodeId, node::ObserverConfig> observers = {};
    /// What is sent in place of a node's message; null: nothing. May be empty.
    std::function<Buffer(NodeId from, const Buffer& message)> instead_of = {};
    /// Whether a node is right to stop for this reason. Empty: none is.
    std::function<bool(NodeId, const Error& reason)> expects_stop = {};
    /// For the nodes that start from now on: node::Config has it.
    bool backup_before_signing = false;
};

class Process;

class Machine final : public Socket {
  public:
    enum class Twin : uint8_t { none, first, second };
    Machine(RunContext& context, NodeId id, Twin twin = Twin::none);
    ~Machine() override;
    Machine(const Machine&) = delete;
    Machine& operator=(const Machine&) = delete;

    /// The operator's `init`: the disk of a new node.
    void install();
    void start();
    /// Ends the process now. If the power fails, data that was not synced is at risk.
    void die(CrashCause why);
    /// Ends the process after so many more effects. Without a process, this is for the next one.
    void die_within(uint64_t effects, CrashCause why);
    /// Cancels `die_within`.
    void spare();
    void pause();
    void resume();
    void set_slowness(uint64_t factor) { slowness_ = factor; }
    /// Until then, no new job of this lane begins.
    void stall(env::Lane lane, Duration until) { stalls_.at(static_cast<size_t>(lane)) = until; }
    void end_stalls() { stalls_ = {}; }
    void set_hash_rate(uint64_t per_mille) { hash_rate_ = per_mille; }
    [[nodiscard]] uint64_t hash_rate() const { return hash_rate_; }
    void set_sync_latency(Duration most) { sync_latency_ = most; }
    /// Replaces the disk by an empty one. The machine must be down.
    void lose_journal(bool with_store);

    /// Its operator or its program carries out a recovery of its ledger (node/members/recovery.h).
    /// The machine must be down.
    Status apply_recovery(const node::RecoveryPlan& recovery, journal::JoinMode join_mode);

    /// Creates keys, which it has from now on. The returned call reports them to the ledger.
    [[nodiscard]] Bytes create_keys();

    /// From its next start on, it runs the newest program.
    void upgrade() { is_old_ = has_parted_ = false; }
    [[nodiscard]] bool is_old() const { return is_old_; }
    /// It follows rules that are no longer in force, as the only node.
    [[nodiscard]] bool has_parted() const { return has_parted_; }
    /// The operator's list of the members, from the next start on.
    void set_bootstrap(chain::MemberSet members) { bootstrap_ = std::move(members); }
    [[nodiscard]] const chain::MemberSet& bootstrap() const { return bootstrap_; }

    /// Runs `action` as one event of the process. A paused process runs it later.
    void handle(std::function<void()> action);
    /// The same, at a later time, unless the process has ended by then.
    void handle_at(Duration when, std::function<void()> action);

    [[nodiscard]] NodeId id() const { return id_; }
    /// Which of a dishonest member's two nodes it is.
    [[nodiscard]] Twin twin() const { return twin_; }
    /// It forges the node's messages; null if the node is honest.
    [[nodiscard]] ByzantineNode* byzantine_node() {
        return byzantine_node_ ? &*byzantine_node_ : nullptr;
    }
    /// Honest peers talk to only one of two twins; dishonest members talk to each other.
    [[nodiscard]] bool talks_to(NodeId peer) const;
    /// The peer's address for this machine, and this machine's address for the peer.
    [[nodiscard]] NodeId address_of(NodeId peer) const;
    [[nodiscard]] NodeId address_for(NodeId peer) const;
    /// Proof of work has no snapshots, so newcomers execute all blocks: two nodes keep them.
    [[nodiscard]] bool keeps_all_blocks() const {
        return deletes_ != Deletes::as_planned || (context_.plan.is_pow() && id_.value <= 2);
    }
    enum class Deletes : uint8_t { as_planned, only_archived_blocks, nothing };
    /// From its next start on.
    void let_delete(Deletes what) { deletes_ = what; }
    [[nodiscard]] bool up() const { return process_ != nullptr; }
    [[nodiscard]] bool paused() const { return paused_; }
    [[nodiscard]] uint64_t boots() const { return boots_; }
    /// The number of key pairs that it has had, or will have.
    [[nodiscard]] uint64_t keys() const { return keys_; }
    /// The incarnation of its journal; 0 until a node has read it.
    [[nodiscard]] uint64_t incarnation() const { return incarnation_; }
    /// Its journal was damaged, and no node has noticed yet.
    void note_harm() { harmed_ = true; }
    /// Whether the journal may turn out to be damaged.
    [[nodiscard]] bool harmed() const { return harmed_ || is_journal_new_; }
    /// The number of journals that it has lost.
    [[nodiscard]] uint64_t journals_lost() const { return journals_lost_; }
    [[nodiscard]] node::Node* node() const;
    [[nodiscard]] const consensus::Engine* engine() const;
    [[nodiscard]] JournalDisk& journal_disk() { return journal_disk_; }
    [[nodiscard]] StoreDisk& store_disk() { return store_disk_; }
    [[nodiscard]] const StoreDisk& store_disk() const { return store_disk_; }
    [[nodiscard]] PiecesDisk& pieces_disk() { return pieces_disk_; }
    [[nodiscard]] const PiecesDisk& pieces_disk() const { return pieces_disk_; }
    [[nodiscard]] VirtualClock& clock() { return clock_; }
    /// Its clock was set: timers are due at another time.
    void clock_changed();

    // Socket
    [[nodiscard]] bool listening() const override { return up(); }
    [[nodiscard]] bool knows(NodeId peer) const override;
    /// False only if it has a link to this peer that does not work at the moment.
    [[nodiscard]] bool is_in_touch(NodeId peer) const;
    void on_message(NodeId from, Buffer message) override;
    void on_connected(NodeId peer, ConnectionId connection) override;
    void on_dial_failed(NodeId peer) override;
    void on_bytes(NodeId peer, ConnectionId connection, Buffer bytes) override;
    void on_writable(NodeId peer, ConnectionId connection) override;
    void on_broken(NodeId peer, ConnectionId connection) override;

  private:
    friend class Process;
    friend class Miner;

    /// Runs production code on this machine.
    template <class Action>
    void act(Action&& action) {
        Machine* before = std::exchange(context_.acting, this);
        action();
        context_.acting = before;
    }
    void after_event();
    void create_journal(const Hash32& instance, journal::JoinMode join_mode,
                        std::string_view draw_name);
    void renew_journal();
    void note_journal_lost();
    /// The name of its random draws.
    [[nodiscard]] uint64_t number() const;
    [[nodiscard]] Random random(std::string_view what);
    [[nodiscard]] Duration lane_time(env::Lane lane);

    RunContext& context_;
    NodeId id_;
    Twin twin_;
    std::optional<ByzantineNode> byzantine_node_;
    VirtualClock clock_;
    JournalDisk journal_disk_;
    StoreDisk store_disk_;
    PiecesDisk pieces_disk_;
    std::unique_ptr<Process> process_;
    std::deque<std::function<void()>> deferred_;
    std::optional<std::pair<uint64_t, CrashCause>> planned_death_;  ///< effects until then, and why
    bool paused_ = false;
    chain::MemberSet bootstrap_;  ///< of epoch 0 if the operator gave none
    uint64_t slowness_ = 1;
    uint64_t hash_rate_ = 1000;  ///< per mille of its usual one
    Duration sync_latency_{};
    std::array<Duration, env::lane_count> stalls_{};
    uint64_t boots_ = 0;
    uint64_t keys_ = 1;  ///< key pairs that it has had, or will have
    uint64_t incarnation_ = 0;
    uint64_t journals_lost_ = 0;
    bool is_old_ = false, has_parted_ = false;
    Deletes deletes_ = Deletes::as_planned;
    bool harmed_ = false;
    bool is_journal_new_ = false;  ///< its journal is new, and nothing in it is durable yet
    uint64_t draws_ = 0;
};

}  // namespace holdfast::sim
