// From an ordered payload to an executed block: decode it, recover the unknown senders, then
// execute in order on the execution lane, which alone changes the ledger. Large blocks run on
// another lane first, while their parents are sealed. With proof of work, blocks are rolled back
// and become final in the same order. The pipeline refuses no block. Its sources stop when it is
// full: node/engine_inbox.h, and those that fetch blocks.
#pragma once

#include <deque>
#include <functional>

#include "node/pipeline_item.h"
#include "node/sync/synced_checks.h"

namespace holdfast::node {

class Pipeline {
  public:
    using Find = Payloads::Find;
    using Done = std::function<void(PipelineItem&)>;

    Pipeline(const Context& context, ledger::Ledger& ledger, Payloads& payloads, Find find,
             Done done)
        : context_(context),
          ledger_(ledger),
          payloads_(payloads),
          find_(std::move(find)),
          done_(std::move(done)),
          synced_checks_(context, [this] { pump(); }) {}

    void deliver(const consensus::Deliver& delivered);
    /// A block that a peer executed. `signers`: its certificate is known to be theirs.
    void deliver_synced(const SyncBlock& block,
                        std::shared_ptr<const chain::MemberSet> signers = nullptr);
    void roll_back(Height above);
    void finalize_upto(Height upto);
    /// Drops all except the block that is being executed.
    void clear();

    /// A snapshot has replaced the ledger: the blocks up to it are no longer executed.
    void on_jumped();

    /// Payloads delivered and not yet executed, oldest first.
    [[nodiscard]] std::vector<Buffer> unexecuted() const;
    [[nodiscard]] size_t depth() const { return items_.size(); }
    /// The size of all its blocks as they were sent, with an allowance for each.
    [[nodiscard]] size_t bytes() const { return bytes_; }
    [[nodiscard]] bool is_full() const { return bytes_ >= context_.config.pipeline_bytes_max; }
    /// So many bytes keep the executor busy. A decoded block takes about three times its size, so
    /// further blocks of the engine are decoded later, and no further blocks are fetched.
    [[nodiscard]] size_t working_bytes() const { return context_.config.pipeline_bytes_max / 4; }
    [[nodiscard]] size_t decoded_bytes() const { return bytes_ - undecoded_bytes_; }
    /// The last block took so long that a few more like it would delay payments by seconds.
    [[nodiscard]] bool is_slow() const { return is_slow_; }
    /// The height after the newest in the pipeline.
    [[nodiscard]] Height next_height() const;

  private:
    void push(const std::shared_ptr<PipelineItem>& item);
    void pop();
    void decode_more();
    void push_event(PipelineItem::Kind kind, Height height);
    void prepare(const std::shared_ptr<PipelineItem>& item);
    void pump();
    [[nodiscard]] bool has_large_block() const;
    void run_next();
    void execute_next();
    void execute(const std::shared_ptr<PipelineItem>& item);
    void execute_block(const std::shared_ptr<PipelineItem>& item);
    void finished(const std::shared_ptr<PipelineItem>& item);

    const Context& context_;
    ledger::Ledger& ledger_;
    Payloads& payloads_;
    Find find_;
    Done done_;
    SyncedChecks synced_checks_;
    std::deque<std::shared_ptr<PipelineItem>> items_;
    std::deque<std::shared_ptr<PipelineItem>> undecoded_;  ///< some of those, in the same order
    size_t bytes_ = 0, undecoded_bytes_ = 0;
    /// Only while blocks wait, because it keeps old data in the store.
    std::shared_ptr<const ledger::RunBase> base_;
    bool running_ = false;
    bool executing_ = false;
    Instant executing_since_;
    bool is_slow_ = false;
};

}  // namespace holdfast::node
