// One node of the ledger as a state machine: it feeds its engine, carries out effects, pools and
// gossips transactions, executes, attests, syncs and answers reads. It has no I/O and no threads:
// all else is a port (node/shared/config.h), so the same object runs in production and in the
// simulator.
//
// All calls come on one thread, the node's own. The results of lanes come back on it.
#pragma once

#include <memory>

#include "node/archive/archive.h"
#include "node/engine_inbox.h"
#include "node/finality/finality.h"
#include "node/leader_watch.h"
#include "node/members/arrivals.h"
#include "node/members/fault_reports.h"
#include "node/members/known_rules.h"
#include "node/members/latency_tracker.h"
#include "node/members/missed_recovery.h"
#include "node/members/reporter.h"
#include "node/members/stale_copy.h"
#include "node/observers/observer_reads.h"
#include "node/observers/observer_service.h"
#include "node/short_proposals.h"

namespace holdfast::node {

class Node final : private EngineClient {
  public:
    /// Opens ledger and journal (blocking) and restores the engine. Errors: those of
    /// journal::Journal::open and ledger::Ledger::open, each naming the repair.
    static Result<std::unique_ptr<Node>> open(Config config, const Ports& ports,
                                              const chain::Genesis& genesis);

    void on_message(NodeId from, const Buffer& message);
    /// Call when `deadline` has passed; harmless earlier.
    void on_tick();
    /// Call when no more events wait: then small messages are sent together.
    void on_idle();
    [[nodiscard]] std::optional<Instant> deadline() const;

    /// Admission only. A transaction is acknowledged when it has a receipt. `sender` saves this
    /// thread a read of the store.
    Status submit(const TransactionPtr& transaction, mempool::Admit admit = mempool::Admit::any,
                  const SenderRead* sender = nullptr) {
        return intake_.submit(transaction, admit, sender);
    }
    /// Transactions that `calls` submit are proposed together.
    void together(const std::function<void()>& calls);
    void read(Reads::Done done);
    /// False if `read` fails however well the ledger works: with proof of work, and at a node that
    /// has no seat and is no observer.
    [[nodiscard]] bool offers_reads() const;
    /// An old block, from its pieces.
    void fetch_range(Height height, const Archive::OnRange& done) {
        archive_.fetch_range(height, done);
    }
    [[nodiscard]] ArchiveStatus archive() const { return archive_.status(); }
    Status transfer_leadership(NodeId to);
    /// A peer greeted with another instance, and sent the recoveries that led to it.
    void on_recovery_notice(NodeId from, ByteView recoveries) {
        missed_recovery_.on_announced(from, recoveries);
    }
    /// All peers that this node can reach. Call it after opening, and after each change. Until the
    /// first call, all peers count as reachable.
    void on_neighbours(std::vector<NodeId> reachable);
    /// The backup's place has confirmed this much, and also the base. Call it after opening, and
    /// after each change. Without Config::backup_before_signing, it has no effect.
    void on_backed_up(const BackupReach& reach);
    /// Sends a call from this node's own account. Errors: those of Payer::pay.
    Status pay(PaidCall call) { return payer_.pay(std::move(call)); }
    /// Errors: errc::stopped, errc::no_work.
    Status set_mining(bool on);
    /// The node will stop soon. It gives its turns away, and is no longer ready, but it keeps
    /// voting and executing.
    void hand_over();
    /// The other members would still wait for this node if it stopped now.
    [[nodiscard]] bool is_handing_over() const;
    /// After this time, the other members continue without this node anyway.
    [[nodiscard]] Duration hand_over_timeout() const;
    /// Sends its clients' pending transactions to the members again, since no other pool may have
    /// them. Returns those that can be executed.
    std::vector<Hash32> offer_own_transactions();
    /// For a reason outside, such as a second node with the same key.
    void stop(const Error& reason);

    [[nodiscard]] NodeStatus status() const;
    [[nodiscard]] bool may_be_outdated() const { return readiness_.may_be_outdated(); }
    [[nodiscard]] Height head() const { return context_.head.number; }
    [[nodiscard]] const mempool::Mempool& pool() const { return intake_.pool(); }
    [[nodiscard]] const chain::MemberSet& members() const { return context_.members; }
    /// The same as for Events::on_peers.
    [[nodiscard]] PeerSet peers() const { return peers_.all(); }
    [[nodiscard]] const EngineHost& engine() const { return host_; }
    [[nodiscard]] const EngineInbox& engine_inbox() const { return engine_inbox_; }
    [[nodiscard]] const Pipeline& pipeline() const { return pipeline_; }
    [[nodiscard]] const ShortProposals& short_proposals() const { return short_proposals_; }
    /// For record_sync_point, when the node has ended.
    [[nodiscard]] journal::SyncPoint journal_ending() const { return context_.journal_ending(); }

  private:
    Node(Config config, const Ports& ports, std::unique_ptr<ledger::Ledger> ledger);
    void start(const journal::Recovered& recovered);

    void on_effect(const consensus::Effect& effect) override;
    void check(const consensus::Check& request);
    void verify(const consensus::Verify& request);
    void on_engine_message(NodeId from, Buffer bytes);
    void dispatch(NodeId from, Message& message);
    [[nodiscard]] ObserverService::Hooks observer_hooks();
    [[nodiscard]] Readiness::Facts readiness_facts() const;
    [[nodiscard]] NodeState state() const;

    Context context_;
    bool is_gathering_ = false;  ///< in `together`
    bool is_stopping_ = false;   ///< after `hand_over`
    bool is_newborn_ = false;    ///< its journal is its first
    std::unique_ptr<ledger::Ledger> ledger_;
    Payloads payloads_;
    EngineHost host_;
    StaleCopyDetector stale_copy_detector_;
    Intake intake_;
    ShortProposals short_proposals_;
    Pipeline pipeline_;
    EngineInbox engine_inbox_;
    Proposer proposer_;
    SyncServer sync_server_;
    Reads reads_;
    ObserverReads observer_reads_;
    ObserverService observer_service_;
    Payer payer_;
    Reporter reporter_;
    Peers peers_;
    KnownRules known_rules_;
    LatencyTracker latencies_;
    LeaderWatch leader_watch_;
    MissedRecovery missed_recovery_;
    Readiness readiness_;
    FaultReports fault_reports_;
    Arrivals arrivals_;
    Archive archive_;
    std::unique_ptr<Finality> finality_;
};

}  // namespace holdfast::node
