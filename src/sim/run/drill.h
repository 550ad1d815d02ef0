// The drill of a lost quorum (node/members/recovery.h): a cluster loses so many members permanently
// that nothing can be decided. The operators plan a recovery from what is left, and the ledger
// recovers. Other members return late, from an old backup, or although they were given up.
#pragma once

#include <string>

namespace holdfast::sim {

struct DrillOutcome {
    std::string violation;             ///< the broken rule, and how; empty: all held
    std::string story;                 ///< in one line
    uint64_t blocks = 0;               ///< in the end
    uint64_t tail = 0;                 ///< payloads that no store had, and journals did
    uint64_t tails_across_epochs = 0;  ///< recoveries whose payloads are of several epochs
    uint64_t diverged = 0;  ///< nodes that stopped because they had certified other blocks
};

/// Each seed is the whole history of a cluster. `engine`: raft, paxos, bft.
DrillOutcome run_drill(const std::string& engine, uint64_t seed);

}  // namespace holdfast::sim
