// Brings the store of a participant to the newest certified block that any peer has, and serves its
// own. Members, standbys and observers are all sources, whether they run or take part in the
// recovery, since a block is written only once it is proven. It uses the messages of ordinary
// catching up, so the running nodes of earlier releases are sources too.
#pragma once

#include <deque>

#include "node/members/missed_recovery.h"
#include "node/recover/report.h"
#include "node/sync/snapshot_fetch.h"
#include "node/sync/sync_server.h"

namespace holdfast::node {

class CertifiedFetch final : env::Lanes, Events {
  public:
    struct Outside {
        env::Transport& transport;
        env::Clock& clock;
        env::StateStore& store;
        Logger logger;
        bool keeps_old_states = false;  ///< as the node does
    };
    struct Hooks {
        /// A snapshot is needed. It deletes the store's blocks. Returns whether it may begin.
        std::function<bool()> may_take_snapshot;
        /// Whether this node's journal has its votes in the present instance.
        std::function<bool()> keeps_votes;
        /// A peer has shown a later recovery, and its approval has been checked.
        std::function<void(const chain::Recoveries&)> recovered;
        /// This store contradicts what is proven, or needs a newer program.
        std::function<void(const Error&)> stop;
    };
    /// Errors: those of Ledger::open.
    static Result<std::unique_ptr<CertifiedFetch>> open(NodeId self, const Outside& outside,
                                                        const chain::Genesis& genesis, Hooks hooks);
    ~CertifiedFetch() override;

    /// The peer claims to have blocks up to there. `is_certified`: and the proof of the last one.
    void on_claim(NodeId peer, Height upto, bool is_certified);
    void on_message(NodeId from, Message& message);
    /// `is_trusted`: it is from a member or a standby, and not from an observer or a stranger.
    void on_recovery_notice(NodeId from, ByteView recoveries, bool is_trusted);
    /// Only peers for which `may_use` holds are requested, the members first.
    void on_tick(const std::function<bool(NodeId)>& may_use);

    /// Whether the peer has claimed blocks that were not fetched yet.
    [[nodiscard]] bool has_more(NodeId peer) const;
    /// Why the last attempt at this peer failed; empty: none did.
    [[nodiscard]] std::string error_of(NodeId peer) const;
    /// The blocks that the peer has sent after the last one that it could prove.
    [[nodiscard]] std::span<const SyncBlock> unproven(NodeId peer) const;
    [[nodiscard]] bool is_busy() const { return active_ != NodeId{}; }
    /// The store has not reached the block of a recovery that it knows.
    [[nodiscard]] bool is_before_recovery() const { return context_->awaited.has_value(); }
    [[nodiscard]] std::optional<Height> awaited() const { return ledger_->awaited(); }
    /// The checkpoint that an observer has sent with a block. The store has a marker in its place.
    [[nodiscard]] const std::optional<ResumePoint>& resume_by_observer() const {
        return resume_by_observer_;
    }

  private:
    struct Source {
        Height claimed, examined;
        bool is_certified = false;
        std::vector<SyncBlock> unproven;
        std::string error;
        Instant retry_at;
    };
    CertifiedFetch(const Outside& outside, chain::Genesis genesis, Hooks hooks);
    Status reopen();
    void run_jobs();

    void begin(NodeId peer);
    void request();
    void on_timeout();
    void end(std::string error);
    void on_blocks(BlocksReply& reply);
    /// False if the attempt has ended.
    bool take(SyncBlock block);
    Status write_proven(const std::optional<chain::Certificate>& certificate);
    void begin_snapshot();
    void look_at_snapshot();
    [[nodiscard]] bool is_observer(NodeId peer) const;

    // The parts of a node that are used here give their work to lanes. It runs in `run_jobs`.
    void run(env::Lane lane, std::function<void()> work, std::function<void()> done) override;
    void on_block(const std::shared_ptr<const ledger::Executed>& /*executed*/) override {}
    void on_peers(const PeerSet& /*peers*/) override {}
    void on_stopped(const Error& /*reason*/) override {}
    void on_turn(const chain::Recoveries& all, journal::JoinMode /*join_mode*/) override {
        hooks_.recovered(all);
    }

    Outside outside_;
    chain::Genesis genesis_;
    Hooks hooks_;
    std::deque<std::function<void()>> jobs_;
    struct UnusedJournal;  ///< a Context needs one
    std::unique_ptr<UnusedJournal> journal_;
    std::unique_ptr<Context> context_;
    std::unique_ptr<ledger::Ledger> ledger_;
    std::optional<SyncServer> server_;
    std::optional<ReplyWatch> watch_;
    std::optional<MissedRecovery> missed_recovery_;
    bool is_notice_untrusted_ = false;  ///< the one that it examines
    std::map<NodeId, Source> sources_;
    std::optional<ResumePoint> resume_by_observer_;

    // The present attempt. One source is used at a time, so that no block is fetched twice.
    NodeId active_;
    Height wanted_;                   ///< the next block that it has to send
    std::vector<SyncBlock> pending_;  ///< those before it that are not proven yet
    uint64_t pending_bytes_ = 0;
    ReplyWatch::Request request_;
    Instant request_again_at_;
    unsigned timeouts_ = 0;
    std::optional<SyncSource> snapshot_source_;
    std::optional<SnapshotFetch> snapshot_;
    bool is_snapshot_taken_ = false;
};

}  // namespace holdfast::node
