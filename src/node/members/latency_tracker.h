// Measures the round trip to a quorum, so that time-outs can follow the network. With fixed
// time-outs, members that are too far apart would never elect a leader, and so could not vote for
// longer ones.
//
// Older releases do not reply to an Echo. They count as near, which keeps time-outs as configured.
#pragma once

#include <functional>
#include <map>

#include "node/shared/context.h"

namespace holdfast::node {

/// The time-out to use: at least `configured`, and so long that half of `configured` remains after
/// a round trip.
Duration timeout_for(Duration configured, Duration round_trip);

class LatencyTracker {
  public:
    /// `changed` is called each time `connectivity.round_trip` gets a new value.
    LatencyTracker(const Context& context, Connectivity& connectivity,
                   std::function<void()> changed)
        : context_(context), connectivity_(connectivity), changed_(std::move(changed)) {}

    void on_echo(NodeId from, const Echo& echo);
    void on_tick();
    [[nodiscard]] std::optional<Instant> deadline() const;
    /// Of the last measurement; 0 without one.
    [[nodiscard]] Duration round_trip_to(NodeId member) const;

  private:
    struct Peer {
        /// The number of the echo in flight; 0: none. A reply with another number is ignored, so
        /// that a late reply cannot pass for a quick one.
        uint64_t awaited = 0;
        Instant sent_at;
        std::vector<Duration> samples;  ///< the round trips of the measurement in progress
        Duration round_trip{};  ///< the result of the last complete measurement; 0 before the first
    };
    void send_request(NodeId to, Peer& peer);
    void send(NodeId to, const Echo& echo) const;
    [[nodiscard]] std::optional<Duration> to_a_quorum() const;
    void follow();

    const Context& context_;
    Connectivity& connectivity_;
    std::function<void()> changed_;
    /// One entry for each other member. A member that leaves is dropped at the next tick.
    std::map<NodeId, Peer> peers_;
    uint64_t echoes_ = 0;  ///< how many requests were sent, which numbers them
    Instant next_;
};

}  // namespace holdfast::node
