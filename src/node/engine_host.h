// Feeds an engine and carries out its effects under the contract's one ordering rule: each effect
// after a Persist waits until that record is durable. The host checks the rules of the contract, in
// production and in the simulator.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "consensus/engine.h"
#include "env/clock.h"
#include "env/lanes.h"
#include "journal/journal.h"
#include "node/shared/status.h"

namespace holdfast::node {

/// Carries out the engine's effects.
class EngineClient {
  public:
    virtual ~EngineClient() = default;
    /// Of all kinds except those for the host itself: records to persist, and the timer.
    virtual void on_effect(const consensus::Effect& effect) = 0;
};

class EngineHost {
  public:
    EngineHost(journal::Journal& journal, env::Lanes& lanes, env::Clock& clock,
               EngineClient& client)
        : journal_(journal), lanes_(lanes), clock_(clock), client_(client) {}

    /// Takes the restored engine and carries out the effects of its restoration. `final` is only
    /// for an engine that may roll back blocks: those above it.
    void start(std::unique_ptr<consensus::Engine> engine, consensus::Effects effects,
               Height applied, std::optional<Height> final = {});
    void step(consensus::Input input);
    /// From now on, the engine gets no input, and no effect is carried out.
    void stop() { stopped_ = true; }
    void on_tick();
    /// The ledger is about to move without the engine. Until `resume` gives the new position, the
    /// engine gets no input, and messages to it are lost.
    void pause() { paused_ = true; }
    void resume(consensus::Synced synced);

    [[nodiscard]] std::optional<Instant> deadline() const;
    [[nodiscard]] consensus::EngineStatus status() const { return engine_->status(); }
    [[nodiscard]] NodeId leader() const { return engine_->leader(); }
    [[nodiscard]] std::vector<NodeId> counted() const { return engine_->counted(); }
    [[nodiscard]] consensus::Probe probe() const { return engine_->probe(); }
    [[nodiscard]] std::optional<consensus::Proven> prove(ByteView parent,
                                                         ByteView checkpoint) const {
        return engine_->prove(parent, checkpoint);
    }
    [[nodiscard]] Height final() const { return final_; }
    /// The last token that is synced, of those written since the start.
    [[nodiscard]] consensus::Token durable() const { return durable_; }
    [[nodiscard]] uint64_t journal_syncs() const { return syncs_; }
    [[nodiscard]] uint64_t journal_records() const { return records_; }
    [[nodiscard]] uint64_t journal_bytes() const { return journal_bytes_; }
    [[nodiscard]] const SyncTimes& sync_times() const { return sync_times_; }
    /// The age of the oldest record that is not synced. Zero: there is none.
    [[nodiscard]] Duration journal_wait() const;
    /// Some of its effects on the ledger are not carried out yet.
    [[nodiscard]] bool holds_orders() const { return held_ordered_ > 0; }
    [[nodiscard]] size_t persists_waiting() const { return waiting_.size() + in_flight_; }
    /// The newest position that the engine has delivered, or that sync has passed without it.
    [[nodiscard]] Height delivered() const { return delivered_; }

    /// Drops the journal's prefix, on the journal's lane.
    void forget(consensus::Token upto);

  private:
    struct DeferredEffect {
        consensus::Token after;
        consensus::Effect effect;
    };

    void drain();
    void carry_out(consensus::Effects effects);
    void carry_out_one(const consensus::Effect& effect);
    void send(const consensus::Send& message);
    /// Those to one node, or all.
    void send_delayed(std::optional<NodeId> to);
    void persist(consensus::Persist effect);
    void write_group();
    void on_durable(consensus::Token token);
    void note_deliver(const consensus::Deliver& effect);
    void note_final(const consensus::Final& effect);
    void note_revert(const consensus::Revert& effect);
    void note_synced(const consensus::Synced& synced);

    journal::Journal& journal_;
    env::Lanes& lanes_;
    env::Clock& clock_;
    EngineClient& client_;
    std::unique_ptr<consensus::Engine> engine_;

    std::deque<consensus::Input> inputs_;
    bool stepping_ = false;
    bool stopped_ = false;
    bool paused_ = false;
    bool may_revert_ = false;
    std::optional<Instant> timer_;
    std::vector<consensus::Send> delayed_;  ///< wait for another message to their node
    std::optional<Instant> delayed_until_;

    std::vector<consensus::Persist> waiting_;  ///< not yet handed to the journal's lane
    size_t in_flight_ = 0;                     ///< records of the group being written
    consensus::Token persisted_;               ///< highest token seen
    Instant waiting_since_, in_flight_since_;  ///< of the first record of each
    consensus::Token durable_;
    std::deque<DeferredEffect> held_;      ///< by ascending token: effects behind a Persist
    size_t held_ordered_ = 0;              ///< how many of them are Deliver, Final or Revert
    consensus::Token last_ordered_after_;  ///< the token the newest of those waits for

    Height delivered_;
    Height final_;
    uint64_t syncs_ = 0, records_ = 0, journal_bytes_ = 0;
    SyncTimes sync_times_;
};

}  // namespace holdfast::node
