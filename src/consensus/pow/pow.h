// Proof of work as an engine: blocks in a tree, the chain with the most work, and any node may
// join. [Nakamoto] Read headers/, tree.h, messages.h, records.h, core.h, in this order.
#pragma once

#include <memory>

#include "chain/genesis/genesis.h"
#include "consensus/engine.h"
#include "consensus/pow/headers/header.h"

namespace holdfast::pow {

struct Config {
    NodeId self;
    Rules rules;
    bool mines = false;                   ///< from the start; Admin switches it
    Duration refresh{2'000'000};          ///< how often a newer payload is requested
    Duration request_timeout{2'000'000};  ///< after this, the next peer is asked
    Duration announce_again{10'000'000};  ///< repeats what may have been lost
    Duration later_again{500'000};        ///< then a block ahead of its time is checked again
    Duration mute{60'000'000};            ///< how long a peer that broke a rule is ignored
    size_t headers_max = 4096;            ///< in memory, some 400 bytes each
    size_t headers_per_message = 500;
    size_t retained_blocks = 256;          ///< below the final one, for slow peers
    size_t retained_bytes_max = 64 << 20;  ///< their bodies
    size_t bodies_in_flight_max = 16;      ///< requested and not received
    size_t bodies_in_flight_per_peer_max = 4;
    size_t bodies_ahead_max = 64;  ///< beyond the delivered one, besides `final_depth`
    size_t neighbours_max = 64;    ///< peers at a time
};

/// The parameters from genesis. The caller adds the node's id.
Config config_for(const chain::Genesis& genesis);

/// The only constructor, also after a crash. The engine's first effects (timers, redelivery) are
/// appended to `out`.
std::unique_ptr<consensus::Engine> restore(const Config& config, const consensus::Base& base,
                                           const std::vector<consensus::JournalRecord>& records,
                                           consensus::JournalHealth health, Instant now,
                                           consensus::Effects& out);

}  // namespace holdfast::pow
