// Catching up with proof of work, from a peer that needs no trust. Each header proves its work, and
// each payload names the result of the block before it. So a block is accepted when the next one is
// here, and a chain when it has more work than the blocks that it replaces.
#pragma once

#include <deque>
#include <functional>

#include "node/pipeline.h"
#include "node/shared/context.h"

namespace holdfast::node {

class WorkSync {
  public:
    struct Hooks {
        std::function<std::optional<consensus::Proven>(ByteView parent, ByteView checkpoint)> prove;
        /// The ledger has reached the engine's newest block.
        std::function<bool()> is_level;
        /// The engine must wait...
        std::function<void()> pause;
        /// ...until it learns the ledger's present block.
        std::function<void()> resume;
    };

    WorkSync(const Context& context, Pipeline& pipeline, Hooks hooks)
        : context_(context), pipeline_(pipeline), hooks_(std::move(hooks)) {}

    void on_catch_up(const consensus::CatchUp& wanted);
    void on_blocks(NodeId from, BlocksReply& reply);
    /// The ledger has reached the block that the engine, or this object, wanted.
    void on_level();
    /// Executing a block gave another hash than the peers' payloads name.
    void on_wrong_block(Height height);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const { return retry_at_; }

    /// A problem with the peers' chains that only an operator can repair.
    enum class Finding : uint8_t {
        none,
        left_behind,  ///< no peer keeps the blocks between
        outweighed,   ///< a chain with more work parts below the final blocks here
    };
    [[nodiscard]] Finding finding() const;

    [[nodiscard]] bool active() const { return phase_ != Phase::idle; }
    [[nodiscard]] Height target() const { return target_; }

  private:
    enum class Phase : uint8_t {
        idle,
        wanted,      ///< starts when the ledger is level
        requesting,  ///< a request for blocks is pending
        ready,       ///< the fetched chain has more work: it waits until the ledger is level
        executing,   ///< the engine waits
    };
    /// A block that follows the one before, as far as its header shows.
    struct Fetched {
        SyncBlock block;
        Hash32 hash;
        U256 work;
    };

    void begin();
    void request();
    void try_next_peer(std::string_view why);
    bool step_back();
    void finish(std::string_view why);
    [[nodiscard]] std::string_view take(SyncBlock& block);
    [[nodiscard]] bool is_worth_more() const;
    [[nodiscard]] U256 work_here() const;
    void replace();

    const Context& context_;
    Pipeline& pipeline_;
    Hooks hooks_;
    Phase phase_ = Phase::idle;
    Height first_;  ///< block that is not final here
    Height from_;   ///< the same, or the lower block at which another chain parts
    Height target_;
    NodeId source_;
    size_t tried_ = 0;           ///< peers without success, one after the other
    size_t lacking_ = 0;         ///< of these, peers without blocks that are so old
    Instant give_up_at_;         ///< on a peer whose chain parts below the final blocks here
    Instant left_behind_until_;  ///< how long a finding counts
    Instant outweighed_until_;
    NodeId outweighed_by_;
    std::deque<Fetched> chain_;
    size_t chain_bytes_ = 0;
    Hash32 parent_hash_;  ///< of the next block
    Bytes parent_checkpoint_;
    Height next_;
    Height head_there_;
    std::optional<Instant> retry_at_;
};

}  // namespace holdfast::node
