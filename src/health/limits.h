// How long until a peer counts as missing. Every duration that decides this is here, with its
// reason. The ledger's rules have their own: docs/concepts/stakes.md, `archivePatienceS` in
// genesis.
#pragma once

#include <cstdint>

#include "base/time.h"

namespace holdfast::health {

struct Limits {
    // For the detector: a peer that sends nothing.

    /// The longest time between messages to a peer, and the smallest deviation assumed for it. So a
    /// regular peer can be silent for 1.6 s: one lost or late message is no failure.
    static constexpr Duration heartbeat = 500ms;
    static constexpr Duration deviation = 200ms;
    /// The timeout for an irregular peer grows until a silence has this phi: of 10^8 gaps like
    /// those before, one lasts so long. In a normal distribution, a part of 10^-phi_max is above
    /// the mean by this many hundredths of a deviation.
    static constexpr int phi_max = 8;
    static constexpr int64_t deviations_per_cent = 562;
    /// Longer gaps mean that a peer was away. They do not show how regular it is.
    static constexpr Duration gap_max = 10s;
    /// A lost connection may come back: two dials at the same time replace each other.
    static constexpr Duration relink = 1s;
    /// Time for other nodes to report whether they hear a peer.
    static constexpr Duration witness_wait = 300ms;
    /// If the host calls this much later than `deadline`, the node itself was suspended.
    static constexpr Duration own_pause_min = 250ms;

    // For node/members/peer_monitor: a member that is connected, but takes no part.

    /// A member has a reason to send something about each new block. An idle ledger has one block
    /// each empty interval, and some messages may be lost: so it is the longer of these two.
    static constexpr Duration idle = 15s;
    static constexpr int64_t idle_intervals = 4;

    // For node/members/fault_reports: a missing member is reported to the ledger.

    /// A restart is no fault worth a transaction.
    static constexpr Duration reported_after = 20s;
};

}  // namespace holdfast::health
