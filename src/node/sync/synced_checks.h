// Recovers the senders of blocks that a peer sent, and checks their certificates, on all workers.
// Small blocks share a job: lists of signatures are cheaper, and so is waking one worker for many.
#pragma once

#include <functional>

#include "node/pipeline_item.h"

namespace holdfast::node {

class SyncedChecks {
  public:
    /// `prepared` is called when the flag of that name may have been set for some items.
    SyncedChecks(const Context& context, std::function<void()> prepared)
        : context_(context), prepared_(std::move(prepared)) {}

    void add(const std::shared_ptr<PipelineItem>& item);

  private:
    /// One sender, or the certificate.
    struct Check {
        std::shared_ptr<PipelineItem> item;
        std::optional<size_t> transaction;
    };
    void queue(Check check);
    void start_job();

    const Context& context_;
    std::function<void()> prepared_;
    std::vector<Check> waiting_;
    size_t jobs_ = 0;
};

}  // namespace holdfast::node
