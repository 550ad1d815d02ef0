// What a proposer keeps of each peer; plain data.
#pragma once

#include <set>

#include "consensus/crash_faults/reconfiguration.h"
#include "consensus/paxos/messages.h"

namespace holdfast::paxos {

using consensus::Role;

/// How a proposer sends to a peer.
enum class SendMode : uint8_t {
    requesting,  ///< phase 1: its promise is not here yet, or not complete
    stream,      ///< phase 2: a window of messages in flight
    behind,      ///< what it needs is forgotten here: it must catch up by other means
};

/// What a proposer knows of one peer. `match` and `beyond` belong to the identity that accepted.
struct Peer {
    SenderId identity;
    bool has_responded = false;  ///< under this ballot; only then is `identity` known
    SendMode send_mode = SendMode::requesting;
    Slot requested;         ///< where its requested promise starts; 0: not requested yet
    Slot match;             ///< it has accepted everything up to here
    std::set<Slot> beyond;  ///< and these: the slots between are lost or late
    Slot next;
    std::deque<Slot> in_flight;  ///< the last slot of each message in flight
    Slot chosen_sent;
    uint64_t round = 0;  ///< the latest proof of leadership that it has answered
    Instant last_seen;
    std::optional<Instant> leaving;  ///< removed: gets messages until it knows, or until then

    [[nodiscard]] bool has(Slot slot) const { return slot <= match || beyond.contains(slot); }
};

/// The last encoded Accept, and what must match to send it again.
struct EncodedAccept {
    Slot first, chosen;
    size_t count = 0;
    uint64_t round = 0;
    bool wants_reply = true;
    Buffer bytes;
};

}  // namespace holdfast::paxos
