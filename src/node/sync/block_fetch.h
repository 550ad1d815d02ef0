// Fetches the blocks that follow the newest one here, and passes them to the pipeline. Where
// members may be dishonest, a block is first checked against the members that attest it
// (node/finality/uncertified.h), because a node that has executed a false block must stop.
#pragma once

#include <functional>

#include "node/finality/uncertified.h"
#include "node/pipeline.h"
#include "node/sync/sync_source.h"

namespace holdfast::node {

/// A block is attested by the members in force before it, and this node knows only the members
/// after its own head. So the invariant is: no block is checked against `context.members` while a
/// block below it that changes the members waits for its execution. `attested_upto` is that limit.
/// If it were one block too high, removed members could have this node execute any block.
class BlockFetch {
  public:
    /// `arrived` is called when there may be no more blocks to fetch: after a reply without usable
    /// blocks, and after one that has filled the pipeline.
    BlockFetch(const Context& context, Pipeline& pipeline, SyncSource& source,
               std::function<void()> arrived)
        : context_(context), pipeline_(pipeline), source_(source), arrived_(std::move(arrived)) {}

    /// Forgets the target of the last catch-up. The node then only checks whether a peer has blocks
    /// above its head.
    void look_for_more();
    /// The engine cannot continue until the ledger has the blocks up to this height.
    void need(Height upto);
    /// A peer claims to have the blocks up to this height. Nothing proves that claim.
    void raise_target(Height upto) { target_ = std::max(target_, upto); }

    void start() {
        in_vain_ = 0;
        request();
    }
    void request();
    /// Whether the reply has only blocks below the requested one. If it counted, the pending
    /// request would be sent again, and from then on each block would be fetched twice.
    [[nodiscard]] bool is_repeated(const BlocksReply& reply) const {
        return !reply.blocks.empty() && reply.blocks.back().header.number < requested_from_;
    }
    void on_blocks(BlocksReply& reply);
    /// Call it after each executed block. It sends a request that was held back, as soon as half of
    /// the pipeline is free. Otherwise the executor would be idle until the next timer, and a
    /// ledger under load would grow faster than this node catches up.
    void on_executed();
    /// Drops a request that was held back, because the node turns to a search or to a snapshot.
    void pause() { is_held_ = false; }

    [[nodiscard]] Height target() const { return target_; }
    [[nodiscard]] bool is_done() const {
        return context_.head.number >= target_ && pipeline_.depth() == 0;
    }
    [[nodiscard]] bool is_full() const {
        return pipeline_.depth() >= pipeline_depth_max ||
               pipeline_.bytes() >= pipeline_.working_bytes();
    }
    /// Whether this node has no seat and its engine has not reported a gap. Then no other node
    /// waits for it, so it can leave the newest blocks until they have certificates.
    [[nodiscard]] bool is_trailing() const { return !is_needed_ && !context_.is_member(); }

  private:
    /// The most blocks that are fetched but not executed. That is enough to keep the executor busy
    /// during a round trip.
    static constexpr size_t pipeline_depth_max = 512;

    void examine_blocks(BlocksReply& reply);
    [[nodiscard]] bool may_lack_transactions(const SyncBlock& block) const;
    void take(std::span<const SyncBlock> blocks);
    [[nodiscard]] bool members_may_lie() const;
    [[nodiscard]] bool ends_epoch(const SyncBlock& block) const;
    /// The highest block that the members in the context are known to attest.
    [[nodiscard]] Height attested_upto() const;
    [[nodiscard]] bool is_target_suspect() const;

    const Context& context_;
    Pipeline& pipeline_;
    SyncSource& source_;
    std::function<void()> arrived_;
    /// The height that the head must reach before the node has caught up. It comes from the engine
    /// or from a peer, and may be false. So it is lowered to the newest accepted block if the peers
    /// do not send more (`is_target_suspect`), and `look_for_more` resets it to the head.
    Height target_;
    /// The engine has reported that this node is behind. Only `look_for_more` clears it.
    bool is_needed_ = false;
    /// Set by each request, and cleared by the first reply. Further replies are dropped, so that a
    /// peer cannot fill the bulk lane with checks by repeating its reply.
    bool is_requested_ = false;
    Height requested_from_;  ///< by the last request
    /// No request is pending, because the next one must wait for the executor. Either the pipeline
    /// is full, or the members or the rules of the next block depend on a block that is not
    /// executed yet. `on_executed` then tries again.
    bool is_held_ = false;
    /// The replies without a block to execute, since `start`. A reply with blocks does not reset
    /// the count. When it reaches the number of members, the target counts as false.
    size_t in_vain_ = 0;
    /// The hashes that each peer has reported for blocks without a certificate. They are kept from
    /// one source to the next, since it takes several members to vouch for such a block.
    UncertifiedBlocks uncertified_;
    /// The newest accepted block that ends an epoch. It is only set where members may be dishonest,
    /// and only matters while it is above the head. So neither its execution nor a snapshot has to
    /// clear it.
    Height epoch_end_;
    /// The hash of the members after `epoch_end_`, as the header of that block names it.
    Hash32 members_after_;
};

}  // namespace holdfast::node
