// Catching up outside the engine. Determines whether this node is behind, and whether it needs
// blocks (node/sync/block_fetch.h) or a snapshot (node/sync/snapshot_fetch.h).
#pragma once

#include <set>

#include "node/sync/block_fetch.h"
#include "node/sync/block_search.h"
#include "node/sync/snapshot_fetch.h"

namespace holdfast::node {

class Sync {
  public:
    /// A node without a seat is always a little behind. It is only worth a note beyond this.
    static constexpr uint64_t trail_max = 256;

    struct Hooks {
        /// The ledger is at `head` now, and the engine can continue from there.
        std::function<void()> caught_up;
        /// A snapshot has replaced the ledger: everything that follows the head must be renewed.
        std::function<void(const chain::Header&, const chain::MemberSet&)> jumped;
        /// These two as in SnapshotFetch::Hooks.
        std::function<std::function<bool()>(Height below)> saving;
        std::function<void()> import_ended;
    };

    Sync(const Context& context, ledger::Ledger& ledger, Pipeline& pipeline, Hooks hooks);

    void on_catch_up(const consensus::CatchUp& wanted);
    /// No block has arrived for long: perhaps this node is behind. Asks a peer for what follows the
    /// head. If there is nothing, nothing happens.
    void explore();
    void on_blocks(NodeId from, BlocksReply& reply);
    void on_offer(NodeId from, SnapshotOffer& offer);
    void on_history(NodeId from, HistoryReply& reply) { snapshot_.on_history(from, reply); }
    void on_chunk(NodeId from, ChunkReply& reply) { snapshot_.on_chunk(from, reply); }
    /// A block left the pipeline; the head has moved.
    void on_executed();
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const { return source_.deadline(); }

    [[nodiscard]] bool active() const {
        return source_.wanted() == SyncGoal::blocks || source_.wanted() == SyncGoal::snapshot;
    }
    [[nodiscard]] bool is_idle() const { return source_.wanted() == SyncGoal::nothing; }
    [[nodiscard]] Height target() const { return blocks_.target(); }
    /// There were blocks when it last explored.
    [[nodiscard]] bool found_blocks() const { return found_; }
    /// What the operator can do if only a snapshot would help, which would delete this node's old
    /// states. Otherwise empty.
    [[nodiscard]] std::string_view left_behind() const {
        return waits_for_ == pipeline_.next_height() ? waiting_text_ : std::string_view();
    }

  private:
    using SyncGoal = SyncSource::SyncGoal;

    [[nodiscard]] bool learn_news(NodeId from, const BlocksReply& reply);
    [[nodiscard]] bool prefers_snapshot(NodeId from, Height its_head);
    [[nodiscard]] bool is_searching() const;
    void continue_search();
    void on_search_reply(NodeId from, const BlocksReply& reply);
    void on_block_not_found();
    void wait_for_operator();
    void fetch_snapshot();
    void on_snapshot(const SnapshotOffer& taken);
    void finish_if_caught_up();

    const Context& context_;
    Pipeline& pipeline_;
    Hooks hooks_;
    SyncSource source_;
    BlockFetch blocks_;
    BlockSearch search_;
    SnapshotFetch snapshot_;
    std::optional<Height> waits_for_;  ///< the block that no member has sent
    std::string waiting_text_;
    bool found_ = false;
    bool is_notable_ = false;  ///< worth a line in the log
    /// Peers that were asked for a snapshot although they have the blocks. Each is asked once.
    std::set<NodeId> tried_by_choice_;
    bool is_by_choice_ = false;  ///< the present snapshot
};

}  // namespace holdfast::node
