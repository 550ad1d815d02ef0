// Catches up outside the engine. Determines whether this node is behind, and whether it needs
// blocks (node/sync/block_fetch.h) or a snapshot (node/sync/snapshot_fetch.h). None of this state
// is stored: after a restart, the node finds out again how far behind it is.
#pragma once

#include <set>

#include "node/sync/block_fetch.h"
#include "node/sync/block_search.h"
#include "node/sync/snapshot_fetch.h"

namespace holdfast::node {

/// The goal in SyncSource is the state of this machine:
/// - From `nothing`, a report of the engine leads to `blocks`, and `explore` leads to `news`.
/// - From `news`, a peer with more blocks leads to `blocks`. Any other reply, or none, leads back.
/// - From `blocks`, the node turns to `snapshot` if no member sends the next block, or if it has no
///   block at all and is very far behind. It returns to `nothing` once the target is executed.
/// - From `snapshot`, it always returns to `blocks`, whether the snapshot was installed or not.
class Sync {
  public:
    /// A node without a seat is always a little behind. Only beyond so many blocks does it log
    /// that, and report that it is syncing.
    static constexpr uint64_t trail_max = 256;

    struct Hooks {
        /// The ledger has reached the target, and the engine can continue from the head.
        std::function<void()> caught_up;
        /// A snapshot has replaced the ledger, and the blocks between were never executed here. So
        /// each part that follows the head block by block must read its state from the store again.
        /// The members are those in force after the header's block.
        std::function<void(const chain::Header&, const chain::MemberSet&)> jumped;
        /// See SnapshotFetch::Hooks for these two.
        std::function<std::function<bool()>(Height below)> saving;
        std::function<void()> import_ended;
    };

    Sync(const Context& context, ledger::Ledger& ledger, Pipeline& pipeline, Hooks hooks);

    void on_catch_up(const consensus::CatchUp& wanted);
    /// Call it when no block has arrived for long, since this node may be behind. Asks one peer for
    /// the blocks above the head. If there are none, nothing happens.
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
    /// Whether the peer that replied last to `explore` had blocks above those here.
    [[nodiscard]] bool found_blocks() const { return found_; }
    /// The advice for the operator, if only a snapshot would help and that would delete this node's
    /// old states. Otherwise empty.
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
    /// The block that no member has sent, while only a snapshot could replace it. It is never
    /// cleared: `left_behind` ignores it as soon as the node has that block.
    std::optional<Height> waits_for_;
    std::string waiting_text_;  ///< the advice of `left_behind`
    bool found_ = false;
    bool is_notable_ = false;  ///< the start and the end of this catch-up are logged
    /// Peers that were asked for a snapshot although they have the blocks. Each is asked only once
    /// while the node runs. So if no snapshot succeeds, the node falls back on the blocks.
    std::set<NodeId> tried_by_choice_;
    /// The source still had the next block in its last reply, so a snapshot from it only saves
    /// time. The node then does not wait for a source that has no snapshot to offer.
    bool is_by_choice_ = false;
};

}  // namespace holdfast::node
