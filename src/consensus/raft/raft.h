// Raft as an engine: [Raft] and [RaftDiss], with fixes that were found since. Read raft.h, log.h,
// election.cpp, replication.cpp, membership.cpp, in this order.
#pragma once

#include <memory>

#include "consensus/engine.h"
#include "consensus/salvage.h"

namespace holdfast::raft {

using Term = Ordinal<struct TermTag>;
using Index = Ordinal<struct IndexTag>;

struct Config {
    NodeId self;
    uint64_t seed = 0;  ///< for random election timeouts
    uint64_t incarnation =
        0;  ///< of this node's journal, from its birth record: a new journal is another voter
    Duration election_timeout{300'000};  ///< random in [this, twice this)
    Duration heartbeat{50'000};
    size_t payload_bytes_max = 1'000'000;
    size_t entries_in_flight_max = 64;     ///< proposed but not yet committed
    size_t append_bytes_max = 1'000'000;   ///< of entries in one message; one entry always fits
    size_t appends_in_flight_max = 32;     ///< per peer
    size_t log_bytes_retained = 64 << 20;  ///< of delivered entries, kept for slow followers
    size_t unsynced_bytes_max = 32 << 20;  ///< of records that wait for this node's disk
    bool hands_over_if_slow = true;        ///< crash_faults/hand_over.h
};

/// The only constructor, also after a crash. The engine's first effects (timers, first messages,
/// redelivery) are appended to `out`.
std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           consensus::JournalHealth health, Instant now,
                                           consensus::Effects& out);

/// As consensus::Salvage.
Result<std::vector<consensus::Ordered>> salvage(const consensus::Base& base,
                                                std::span<const consensus::JournalRecords> journals,
                                                consensus::GapPolicy gap);

}  // namespace holdfast::raft
