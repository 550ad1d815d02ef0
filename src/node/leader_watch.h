// Notices that a transaction waits for a leader that proposes nothing, where leaders take turns.
// It sends that leader the transaction, and then reports the leader to the engine, which may skip
// its turn before the time-out. So a member whose process hangs costs less.
#pragma once

#include <functional>

#include "node/engine_host.h"
#include "node/intake.h"
#include "node/pipeline.h"

namespace holdfast::node {

class LeaderWatch {
  public:
    /// `round_trip`: to that member; 0 if it is not known.
    LeaderWatch(const Context& context, EngineHost& host, const Intake& intake,
                const Pipeline& pipeline, std::function<Duration(NodeId)> round_trip)
        : context_(context),
          host_(host),
          intake_(intake),
          pipeline_(pipeline),
          round_trip_(std::move(round_trip)) {}

    /// Call it after any change of the pool, the head or the leader, and at the deadline.
    void look();
    [[nodiscard]] std::optional<Instant> deadline() const { return due_; }

  private:
    /// False if no block could contain any transaction of the pool.
    [[nodiscard]] bool offer_to_leader() const;

    const Context& context_;
    EngineHost& host_;
    const Intake& intake_;
    const Pipeline& pipeline_;
    std::function<Duration(NodeId)> round_trip_;
    NodeId leader_;  ///< that is awaited; null id if none is
    Height head_;    ///< when the wait began
    bool has_offered_ = false;
    std::optional<Instant> due_;  ///< of the offer, and then of the report
};

}  // namespace holdfast::node
