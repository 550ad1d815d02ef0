// What a node knows of the nodes that it can reach, and what it has requested from them.
#pragma once

#include <map>

#include "base/time.h"
#include "consensus/pow/headers/header.h"

namespace holdfast::pow {

/// The longest wait for the first answers after a start.
inline constexpr int introduction_timeouts = 5;

struct Peer {
    Hash32 tip;  ///< the newest block that it is known to have; null: none
    bool requested =
        false;  ///< since the start, it answered a request for headers or let it expire
    std::optional<Instant> headers_due;  ///< when a pending HeadersRequest expires
    bool has_more = false;               ///< more headers, after its tip
    /// What its last answer showed of its chain. Far ahead: its headers do not connect to ours.
    enum class ChainStatus : uint8_t {
        unknown,
        known,
        far_ahead
    } chain_status = ChainStatus::unknown;
    std::optional<Instant> muted_until;
    size_t bodies_requested = 0;  ///< and not received yet
    /// It did not send these bodies, so it is not asked again. True: it answered that it has none.
    std::map<Hash32, bool> lacks;
};

/// A requested body.
struct Fetch {
    NodeId from;
    Instant due;
};

/// Events since the start, good and bad.
struct Counters {
    uint64_t orphans = 0;       ///< announced headers that were not kept: a reason to ask
    uint64_t invalid = 0;       ///< headers that broke a rule
    uint64_t wrong_bodies = 0;  ///< bodies that did not match their header
    uint64_t bad_blocks = 0;    ///< as the ledger found, or too large
    uint64_t wrong_nonces = 0;  ///< from this node's own miner
    uint64_t mined = 0;
    uint64_t reorganisations = 0;
    uint64_t deepest = 0;  ///< the most blocks that one of them took back
};

}  // namespace holdfast::pow
