// Decides when a node that was asked to stop may end: when no member and no client would notice, or
// when its time is up. A node with nothing to finish ends at once.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/time.h"

namespace holdfast::app {

class PlannedStop {
  public:
    static constexpr Duration wait_max = 3s;
    /// A node that gets no blocks can finish only its reads.
    static constexpr Duration cut_off_wait_max = 500ms;
    static constexpr Duration look_interval = 2ms;

    struct Hooks {
        std::function<bool()> is_handing_over;
        std::function<bool()> has_requests;
        std::function<bool()> is_cut_off;
        /// See Node::offer_own_transactions.
        std::function<std::vector<Hash32>()> offer_transactions;
        std::function<bool(const Hash32&)> is_pending;
    };
    /// Create it when the node has begun to hand over, and its servers refuse new requests.
    PlannedStop(Instant now, Duration hand_over_timeout, Hooks hooks);

    /// Call it when `deadline` has passed; harmless earlier.
    [[nodiscard]] bool may_end(Instant now);
    [[nodiscard]] Instant deadline() const { return look_at_; }

  private:
    Instant began_, look_at_;
    Duration hand_over_timeout_;
    Hooks hooks_;
    /// Of this node's clients, and still pending. Null: a request may still add one.
    std::optional<std::vector<Hash32>> transactions_;
};

}  // namespace holdfast::app
