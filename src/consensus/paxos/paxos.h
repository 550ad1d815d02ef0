// Multi-Paxos as an engine: [PMS], [PMMC] and [PML], with a stable leader and voters that change at
// slot + alpha. Read paxos.h, configuration.h, slots.h, messages.h, records.h, core.h in turn.
#pragma once

#include <memory>

#include "consensus/engine.h"
#include "consensus/salvage.h"

namespace holdfast::paxos {

/// A place in the sequence of values. Fillers and configurations take slots, but no height.
using Slot = Ordinal<struct SlotTag>;

/// How many slots a leader may be ahead of what it knows to be chosen, and after how many slots a
/// chosen configuration starts to govern. The same on all nodes of a ledger. [PMS §3]
inline constexpr size_t alpha_slots = 64;

struct Config {
    NodeId self;
    uint64_t seed = 0;  ///< for random election timeouts
    uint64_t incarnation =
        0;  ///< of this node's journal, from its birth record: a new journal is another voter
    Duration election_timeout{300'000};  ///< random in [this, twice this)
    Duration heartbeat{50'000};
    size_t payload_bytes_max = 1'000'000;
    size_t message_values_bytes_max = 1'000'000;  ///< in one message; one value always fits
    size_t messages_in_flight_max = 32;           ///< per peer
    size_t retained_bytes_max = 64 << 20;         ///< of delivered values, kept for slow followers
    size_t alpha = alpha_slots;                   ///< smaller only in tests
    size_t record_values_bytes_max = 12 << 20;    ///< likewise; in one record, one always fits
    size_t unsynced_bytes_max = 32 << 20;         ///< of records that wait for this node's disk
    bool hands_over_if_slow = true;               ///< crash_faults/hand_over.h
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

}  // namespace holdfast::paxos
