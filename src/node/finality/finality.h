// How the blocks of a ledger become final: a quorum signs each (certified_finality.h), or enough
// work is on top of it (work_finality.h). A node creates one of the two when it opens. They answer
// here what they do differently, so the node need not ask which of them it has.
#pragma once

#include <deque>

#include "node/archive/archive.h"
#include "node/engine_host.h"
#include "node/intake.h"
#include "node/members/peers.h"
#include "node/members/readiness.h"
#include "node/pipeline.h"
#include "node/proposer.h"
#include "node/reads.h"
#include "node/shared/backup_reach.h"
#include "node/sync/sync_server.h"

namespace holdfast::node {

/// The parts of the node that both use.
struct Parts {
    Context& context;
    ledger::Ledger& ledger;
    EngineHost& host;
    Intake& intake;
    Proposer& proposer;
    Pipeline& pipeline;
    Reads& reads;
    Peers& peers;
    Readiness& readiness;
    SyncServer& sync_server;
    Archive& archive;
    std::function<void(const consensus::Check& request)> check;
    std::function<void(const Error& reason)> stop;
    std::function<void(Height upto)> certified;
};

class Finality {
  public:
    explicit Finality(Parts parts);
    virtual ~Finality() = default;
    Finality(const Finality&) = delete;
    Finality& operator=(const Finality&) = delete;

    /// The block from which the engine continues.
    [[nodiscard]] virtual consensus::Base base() = 0;
    /// The engine runs.
    virtual void start() {}

    /// Whether this node accepts such a message from this peer.
    [[nodiscard]] virtual bool accepts_from(NodeId from, const Message& message) const = 0;
    /// About blocks, their certificates, and snapshots.
    virtual void on_message(NodeId from, Message& message) = 0;
    virtual void on_neighbours() {}
    virtual void on_backed_up(const BackupReach& /*reach*/) {}

    virtual void on_catch_up(const consensus::CatchUp& wanted) = 0;
    virtual void on_final(Height /*upto*/) {}
    virtual void on_seal(const consensus::Seal& /*effect*/) {}
    virtual void on_cancel(consensus::RequestId /*request_id*/) {}
    /// False: the question waits until the ledger has reached its block.
    virtual bool may_check(const consensus::Check& /*effect*/) { return true; }
    /// Journal records may be deleted only when all their results are on disk in the store.
    void on_forget(const consensus::Forget& effect);

    virtual void on_executed(PipelineItem& item) = 0;
    /// Notifies all that use them: the engine, the pool, the application.
    void announce_parameters();
    /// Notifies the engine alone, with time-outs that fit the network.
    void tune_engine();
    /// With `bft`, the time that members wait for a leader's proposal.
    [[nodiscard]] Duration election_timeout() const;

    /// So much waits for execution that the node proposes nothing for now.
    /// `done_elsewhere`: so many of the waiting blocks do not count.
    [[nodiscard]] virtual bool is_busy(size_t done_elsewhere) const = 0;
    /// Why the node must not propose; empty if it may.
    [[nodiscard]] virtual std::string hold() const { return {}; }
    /// Errors: errc::no_work.
    virtual Status set_mining(bool on);

    virtual void on_tick() = 0;
    [[nodiscard]] virtual std::optional<Instant> deadline() const = 0;

    /// Blocks are fetched...
    [[nodiscard]] virtual bool is_fetching() const = 0;
    /// ...and so many that this node cannot do its work.
    [[nodiscard]] virtual bool is_far_behind() const { return is_fetching(); }
    [[nodiscard]] virtual Height target() const = 0;
    /// What to do if no peer keeps the blocks that this node lacks. Otherwise empty.
    [[nodiscard]] virtual std::string_view left_behind() const { return {}; }
    virtual void describe(NodeStatus& status) const = 0;

  protected:
    void move_head(const chain::Header& header, const Hash32& hash);
    void change_members(const chain::MemberSet& members);
    void change_rules(Height next, chain::RuleSet rules);
    /// The fee of the next block depends on them. Announce them once the head has moved.
    void take_parameters(Height next, const chain::Genesis& genesis);
    void prune();
    void carry_out_forgets();

    /// Whether all payloads up to this one are executed.
    [[nodiscard]] virtual bool is_done(Height delivered) const = 0;
    /// The first block to keep, if the configuration alone would keep those from `wanted` on.
    [[nodiscard]] virtual Height keep_from(Height wanted) const { return wanted; }

    Parts parts_;
    Context& context_;
    Instant moved_at_;  ///< when the head moved, or peers were last asked about it

  private:
    struct PendingForget {
        consensus::Token upto;
        Height after;  ///< the last position delivered at that time
    };
    void prune_a_step();

    std::deque<PendingForget> forgets_;
    bool is_pruning_ = false;  ///< a step is on the execution lane
};

/// The one that the ledger's engine needs.
std::unique_ptr<Finality> make_finality(Parts parts);

}  // namespace holdfast::node
