// Members replace damaged stores by empty ones, and keep their journals, as a starting node does by
// itself. The ledger must resume without approvals while one current store and a quorum of journals
// survive. If no store survives, it may stop, but must not fork.
#pragma once

#include <cstdint>
#include <string>

namespace holdfast::sim {

struct LostStoresOutcome {
    std::string violation;  ///< the broken rule, and how; empty: all held
    std::string story;      ///< in one line
    /// Stores that were replaced next to a journal that no longer began with block 1.
    uint64_t beside_pruned_journals = 0;
    uint64_t after_recoveries = 0;  ///< stores that were replaced after the ledger had recovered
};

/// Each seed is the whole history of a cluster. `engine`: raft, paxos, bft.
LostStoresOutcome run_lost_stores(const std::string& engine, uint64_t seed);

}  // namespace holdfast::sim
