// One member as a value that can be copied: a production engine, its journal, and a ledger that
// executes nothing. It carries out effects by the rule in consensus/engine.h.
#pragma once

#include "sim/explore/protocol.h"

namespace holdfast::sim::explore {

/// What can happen to a member, except that something arrives.
enum class LocalAction : uint8_t {
    time_out,        ///< all its timers expire
    heartbeat,       ///< a tick, though no time has passed
    propose,         ///< it gets the payload that it asked for
    write,           ///< the oldest waiting record reaches the disk
    crash,           ///< and restarts, without the waiting records
    crash_store,     ///< likewise, and its ledger loses the newest block
    propose_at_end,  ///< as `propose`, beyond the bounds: see confirm.h
};
inline constexpr uint32_t act_count = 7;

/// What others can notice of one step.
struct StepOutput {
    std::vector<Fact> facts;
    std::vector<Fact> messages;  ///< as the engine sent them; only to check progress
    std::vector<Promise> promises;
    std::optional<Counterexample> violation;  ///< without a schedule
};

class Member {
  public:
    /// Starts with an empty journal. Protocol and bounds must outlive it.
    Member(const Protocol& protocol, const EngineBounds& bounds, NodeId id, StepOutput& out);

    Member(Member&&) = default;
    Member& operator=(Member&&) = default;
    [[nodiscard]] Member copy() const;
    /// Members with the same digest react alike.
    [[nodiscard]] Hash32 digest() const;

    [[nodiscard]] bool allows(LocalAction act) const;
    [[nodiscard]] bool allows(const Fact& fact) const;
    void take(LocalAction act, StepOutput& out);
    void take(const Fact& fact, StepOutput& out);

    [[nodiscard]] NodeId id() const { return id_; }
    [[nodiscard]] uint64_t view() const { return view_; }
    [[nodiscard]] bool wants_blocks() const { return wants_blocks_; }
    [[nodiscard]] Fact blocks_for(NodeId to) const;
    /// Its ledger has a payload of `LocalAction::propose_at_end`.
    [[nodiscard]] bool has_last_payload() const;

    struct Block {
        Buffer payload;
        consensus::Origin origin;
        Bytes checkpoint;
    };

  private:
    Member(const Member&) = default;

    struct Write {
        consensus::JournalRecord record;
        std::vector<Promise> promises;
        consensus::Effects held;    ///< these wait for it
        bool is_overtaken = false;  ///< by a block or a message
        bool is_announced = false;  ///< by a message
    };
    /// What survives a crash. Copies of a member share it until it changes.
    struct Disk {
        std::vector<consensus::JournalRecord> journal;
        std::vector<Block> blocks;
        mutable std::optional<Hash32> digest;
    };

    void propose(std::string_view payload, StepOutput& out);
    void start(StepOutput& out);
    void step(consensus::Input input, StepOutput& out);
    void run_until_idle(StepOutput& out);
    void schedule(consensus::Effects& effects, StepOutput& out);
    void carry_out(consensus::Effect& effect, StepOutput& out);
    void deliver(consensus::Deliver& block, StepOutput& out);
    void notice(StepOutput& out);
    void announce(StepOutput& out);
    void write(StepOutput& out);
    Disk& change_disk();
    [[nodiscard]] bool is_listening() const { return writing_.size() <= bounds_->slow_writes; }
    [[nodiscard]] consensus::Base base(size_t blocks) const;
    [[nodiscard]] Hash32 disk_digest() const;

    const Protocol* protocol_;
    const EngineBounds* bounds_;
    NodeId id_;
    std::shared_ptr<consensus::Engine> engine_;
    Instant now_;
    std::shared_ptr<const Disk> disk_;
    std::vector<Write> writing_;
    std::vector<consensus::Input> responses_;  ///< empty between steps
    std::optional<consensus::RequestId> needs_payload_;
    bool wants_blocks_ = false, leads_ = false;
    uint64_t view_ = 0, decided_ = 0;
    uint8_t proposals_ = 0;  ///< in this view
    bool has_proposed_at_end_ = false;
};

}  // namespace holdfast::sim::explore
