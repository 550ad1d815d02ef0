// The messages of peers for the engine. They wait here while the pipeline is full, so a
// node that executes slowly orders no further blocks. For the engine that is only a slow network:
// its peers stop sending when their windows are full, and it catches up later.
#pragma once

#include <deque>

#include "node/engine_host.h"
#include "node/pipeline.h"

namespace holdfast::node {

class EngineInbox {
  public:
    /// A little more than a leader sends without an answer. Further messages are dropped.
    static constexpr size_t bytes_max = 32 << 20;

    EngineInbox(const Context& context, EngineHost& host, const Pipeline& pipeline)
        : context_(context), host_(host), pipeline_(pipeline) {}

    void on_message(consensus::Received message);
    /// Passes messages to the engine while the pipeline has room. Call it after each block.
    void release();
    /// Drops the messages of peers whose connection has closed. Otherwise a dead leader would seem
    /// alive for as long as its messages wait.
    void on_neighbours();
    [[nodiscard]] size_t bytes() const { return bytes_; }

  private:
    [[nodiscard]] bool must_wait() const;

    const Context& context_;
    EngineHost& host_;
    const Pipeline& pipeline_;
    std::deque<consensus::Received> waiting_;
    size_t bytes_ = 0;
};

}  // namespace holdfast::node
