// What a leader keeps of each peer; plain data.
#pragma once

#include "consensus/raft/messages.h"

namespace holdfast::raft {

using consensus::Role;

/// How a leader sends to a peer.
enum class SendMode : uint8_t {
    probe,      ///< it is unknown where the logs diverge: one message at a time
    replicate,  ///< known: a window of messages in flight
    behind,     ///< what it needs is no longer in the log: it must catch up by other means
};

/// What a leader knows of one peer. `match` belongs to the identity that acknowledged it.
struct Peer {
    SenderId identity;
    bool has_responded = false;  ///< in this term; only then is `identity` known
    SendMode send_mode = SendMode::probe;
    bool probing = false;  ///< a probe is in flight
    Index match;
    Index next;
    std::deque<Index> in_flight;  ///< the last index of each append in flight
    Index commit_sent;
    uint64_t round = 0;  ///< the latest proof of leadership that it has answered
    Instant last_seen;
    std::optional<Instant> leaving;  ///< removed: gets messages until it knows, or until then
};

}  // namespace holdfast::raft
