// Decides which slowness an operator should see. An engine reacts within a view, and so also names
// members that were only late for a moment, as after each restart.
#pragma once

#include <map>

#include "node/shared/status.h"

namespace holdfast::node {

class SlownessWatch {
  public:
    /// A member is reported once it has been slow for this long.
    static constexpr Duration slow_after = 5s;
    /// Engines let a slow member try again. So a shorter pause does not end its slowness.
    static constexpr Duration pause_max = 3s;
    /// If a record waits this long for its sync, this node's disk is slow, or hangs.
    static constexpr Duration slow_sync = 1s, hanging_sync = 5s;

    /// Fills `status.slow`, and takes back `serving` and `is_ready` where they are not true. Call
    /// it at least once a second.
    void describe(Instant now, NodeStatus& status);

  private:
    struct Period {
        Instant first, last;
        WallMillis since_ms = 0;
        consensus::SlowPart part = consensus::SlowPart::unknown;
    };
    void see(Instant now, WallMillis now_ms, const consensus::SlowMember& member);

    std::map<NodeId, Period> periods_;
};

}  // namespace holdfast::node
