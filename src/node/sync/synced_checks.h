// Recovers the senders of blocks that a peer sent, and checks their certificates, on all workers.
// Small blocks share a job: lists of signatures are cheaper, and so is waking one worker for many.
#pragma once

#include <functional>

#include "node/pipeline_item.h"

namespace holdfast::node {

class SyncedChecks {
  public:
    /// `prepared` is called whenever PipelineItem::prepared may have become true for some items.
    SyncedChecks(const Context& context, std::function<void()> prepared)
        : context_(context), prepared_(std::move(prepared)) {}

    /// Queues the checks of a fetched block. PipelineItem::checks_open counts those that have not
    /// ended, and the block is prepared when none is left. An invalid certificate is no error here:
    /// PipelineItem::certified_by then stays null.
    void add(const std::shared_ptr<PipelineItem>& item);

  private:
    /// Recovers the sender of one transaction, or checks the certificate if `transaction` is null.
    struct Check {
        std::shared_ptr<PipelineItem> item;
        std::optional<size_t> transaction;
    };
    void queue(Check check);
    void start_job();

    const Context& context_;
    std::function<void()> prepared_;
    /// Checks that no job has taken yet. They start when they fill a job, or when the last running
    /// job ends. So the list is never left waiting while `jobs_` is zero.
    std::vector<Check> waiting_;
    size_t jobs_ = 0;
};

}  // namespace holdfast::node
