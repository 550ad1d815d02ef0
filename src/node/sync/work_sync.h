// Catching up with proof of work, from a peer that needs no trust. Each header proves its work, and
// each payload names the result of the block before it. So a block is accepted when the next one is
// here, and a chain when it has more work than the blocks that it replaces.
#pragma once

#include <deque>
#include <functional>

#include "node/pipeline.h"
#include "node/shared/reply_watch.h"

namespace holdfast::node {

class WorkSync {
  public:
    struct Hooks {
        std::function<std::optional<consensus::Proven>(ByteView parent, ByteView checkpoint)> prove;
        /// Whether the ledger has executed the engine's newest block.
        std::function<bool()> is_level;
        /// Makes the engine wait, so that it does not move the ledger to another block while the
        /// fetched chain is executed.
        std::function<void()> pause;
        /// Lets the engine continue from the block that the ledger has now.
        std::function<void()> resume;
    };

    WorkSync(const Context& context, Pipeline& pipeline, Hooks hooks)
        : context_(context), pipeline_(pipeline), hooks_(std::move(hooks)), watch_(context) {}

    void on_catch_up(const consensus::CatchUp& wanted);
    void on_blocks(NodeId from, BlocksReply& reply);
    /// Call it when the ledger has reached the block that the engine, or this object, wanted.
    void on_level();
    /// Executing a block gave another hash than the peers' payloads name.
    void on_wrong_block(Height height);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const { return retry_at_; }

    /// A problem with the peers' chains that only an operator can repair.
    enum class Finding : uint8_t {
        none,
        left_behind,  ///< no peer keeps the blocks that follow the final ones here
        outweighed,   ///< a chain with more work branches off below the final blocks here
    };
    [[nodiscard]] Finding finding() const;

    [[nodiscard]] bool active() const { return phase_ != Phase::idle; }
    [[nodiscard]] Height target() const { return target_; }

  private:
    enum class Phase : uint8_t {
        idle,
        wanted,      ///< fetching starts when the ledger is level with the engine
        requesting,  ///< a request for blocks is pending
        ready,       ///< the fetched chain has more work: it waits until the ledger is level
        executing,   ///< the fetched blocks are in the pipeline, and the engine waits
    };
    /// A block whose header follows the one before it, and proves its work. It is not executed yet.
    struct Fetched {
        SyncBlock block;
        Hash32 hash;
        U256 work;  ///< of the whole chain up to this block
    };

    void begin();
    void request();
    void try_next_peer(std::string_view why);
    void choose_next_peer();
    void request_next_batch();
    bool step_back();
    void finish(std::string_view why);
    [[nodiscard]] std::string_view take(SyncBlock& block);
    [[nodiscard]] bool is_worth_more() const;
    [[nodiscard]] U256 work_here() const;
    void replace();

    const Context& context_;
    Pipeline& pipeline_;
    Hooks hooks_;
    ReplyWatch watch_;
    Phase phase_ = Phase::idle;
    /// The first block that was not final here when the engine asked. Fetching begins there, since
    /// the peer may have other blocks from that height on.
    Height first_;
    /// The block at which this attempt began. It is below `first_` only while `step_back` searches
    /// for the last block in common with the source, and returns to `first_` with the next peer.
    Height from_;
    /// The height that the engine named. It is only shown in the status: work decides when to stop.
    Height target_;
    NodeId source_;
    ReplyWatch::Request request_;
    bool was_slow_ = false;  ///< the source's last reply
    /// When the attempt began, the source changed, or a batch ended with a fast reply.
    Instant slow_since_;
    /// The peers that have failed since the engine asked. After all neighbours, the node gives up.
    size_t tried_ = 0;
    /// How many of those had deleted the blocks. If all had, the finding is `left_behind`.
    size_t lacking_ = 0;
    /// When to give up a source whose chain branches off below the final blocks here. Such a chain
    /// can never be adopted, so it must not keep the node from other peers for long.
    Instant give_up_at_;
    /// Until when each finding is reported. Adopting a fetched chain ends both findings.
    Instant left_behind_until_;
    Instant outweighed_until_;
    /// The peer with the heavier chain of the finding `outweighed`. While that finding lasts, its
    /// chain is not fetched again.
    NodeId outweighed_by_;
    /// The fetched blocks that are not in the pipeline, the oldest first. The newest one is never
    /// executed, because only the work of the next block confirms its hash. It stays here as the
    /// start of the next batch. Each attempt, and a block with a wrong result, clear the list.
    std::deque<Fetched> chain_;
    size_t chain_bytes_ = 0;  ///< of transactions since the attempt began, or since the last batch
    /// The hash and the checkpoint that the block at `next_` must follow.
    Hash32 parent_hash_;
    Bytes parent_checkpoint_;
    Height next_;        ///< the height of the next block to request
    Height head_there_;  ///< the source's head, by its last reply
    std::optional<Instant> retry_at_;
};

}  // namespace holdfast::node
