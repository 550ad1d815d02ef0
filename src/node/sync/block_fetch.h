// Fetches the blocks that follow the newest one here, and executes them. Where members may be
// dishonest, only after a check: node/finality/uncertified.h.
#pragma once

#include <functional>

#include "node/finality/uncertified.h"
#include "node/pipeline.h"
#include "node/sync/sync_source.h"

namespace holdfast::node {

class BlockFetch {
  public:
    /// `arrived` is called when there may be no more blocks to fetch.
    BlockFetch(const Context& context, Pipeline& pipeline, SyncSource& source,
               std::function<void()> arrived)
        : context_(context), pipeline_(pipeline), source_(source), arrived_(std::move(arrived)) {}

    /// Nothing is known to be missing: the peer is asked what follows the head.
    void look_for_more();
    /// The engine needs the blocks up to there.
    void need(Height upto);
    /// A peer has blocks up to there.
    void raise_target(Height upto) { target_ = std::max(target_, upto); }

    void start() {
        in_vain_ = 0;
        request();
    }
    void request();
    void on_blocks(BlocksReply& reply);
    /// The rest is requested while the executor is still busy. Otherwise it would be idle until the
    /// next timer, and a ledger under load would grow faster than this node catches up.
    void on_executed();
    /// A snapshot is fetched instead.
    void pause() { is_held_ = false; }

    [[nodiscard]] Height target() const { return target_; }
    [[nodiscard]] bool is_done() const {
        return context_.head.number >= target_ && pipeline_.depth() == 0;
    }
    [[nodiscard]] bool is_full() const { return pipeline_.depth() >= pipeline_depth_max; }
    /// This node only follows, and nothing waits for it.
    [[nodiscard]] bool is_trailing() const { return !is_needed_ && !context_.is_member(); }

  private:
    /// Blocks fetched but not executed: enough to keep the executor busy during a round trip.
    static constexpr size_t pipeline_depth_max = 512;

    void examine_blocks(BlocksReply& reply);
    [[nodiscard]] bool may_lack_transactions(const SyncBlock& block) const;
    void take(std::span<const SyncBlock> blocks);
    [[nodiscard]] bool members_may_lie() const;
    [[nodiscard]] bool ends_epoch(const SyncBlock& block) const;
    [[nodiscard]] Height attested_upto() const;
    [[nodiscard]] bool is_target_suspect() const;

    const Context& context_;
    Pipeline& pipeline_;
    SyncSource& source_;
    std::function<void()> arrived_;
    Height target_;
    bool is_needed_ = false;     ///< the engine has reported that this node is behind
    bool is_requested_ = false;  ///< one answer counts for each request
    bool is_held_ = false;       ///< the next request waits until more blocks are executed
    size_t in_vain_ = 0;         ///< answers without blocks to execute
    UncertifiedBlocks uncertified_;
    /// The newest accepted block that ends an epoch, and the hash of the members that it names.
    Height epoch_end_;
    Hash32 members_after_;
};

}  // namespace holdfast::node
