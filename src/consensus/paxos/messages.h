// The messages between nodes, and their encoding, with a limit on everything. A message beyond a
// limit is refused as a whole: bytes from outside never reach a CHECK. [PMMC §2]
#pragma once

#include <variant>

#include "consensus/crash_faults/messages.h"
#include "consensus/paxos/slots.h"

namespace holdfast::paxos {

inline constexpr size_t value_bytes_max = size_t{12} * 1024 * 1024;
inline constexpr size_t message_values_max = 4096;
using consensus::ordinal_max;

/// Before every message: the sender's identity, and the highest ballot that it has promised. For a
/// proposer, that is its own ballot. In an answer to a lower one, it is the refusal.
struct Header {
    Ballot ballot;
    SenderId identity;
    bool operator==(const Header&) const = default;
};

/// Asks whether the receiver would promise the next round. Promises nothing.
struct Poll {
    Slot chosen;  ///< what the asker knows to be chosen
};
struct PollReply {
    bool granted = false;
    Slot start;  ///< the sender has forgotten everything before this
    Height start_position;
};
/// Phase 1a, for all slots from `first` on. [PMMC §2.4] [PML §4.2]
struct Prepare {
    Slot first;
    bool insists = false;  ///< already leads, or campaigns on order: stickiness does not apply
};
struct Acceptance {
    Slot slot;
    Ballot ballot;
    Value value;
};
/// Phase 1b: everything accepted from `first` on, or as much of it as fits into one message.
struct Promise {
    bool granted = false;
    Slot first;
    Slot start;  ///< if at or above `first`: what was accepted up to here is forgotten
    Height start_position;
    Slot chosen;
    bool more = false;  ///< ask again, from after the last of these
    std::vector<Acceptance> accepted;
};
/// Phase 2a, for as many slots from `first` on as there are values.
struct Accept {
    Slot first;
    Slot chosen;              ///< everything up to here is chosen
    uint64_t round = 0;       ///< of the leader's proofs that it still leads
    bool wants_reply = true;  ///< false if it only reports what is chosen
    std::vector<Value> values;
};
/// Phase 2b, and the acceptor's progress.
struct Accepted {
    bool granted = false;
    Slot first;          ///< of the Accept that this answers...
    uint64_t count = 0;  ///< ...so many from there on are on disk here; 0: not known of any
    Slot durable;        ///< everything up to here is on disk, or known to be chosen
    Slot reached;        ///< the same once this disk has caught up; the leader sends on from there
    Slot sent;           ///< the last slot sent before the heartbeat that this answers; else 0
    uint64_t round = 0;
};
/// What is chosen in consecutive slots that the receiver does not know, each value with a ballot in
/// which it was accepted. Any node that knows them may send this. [PMS §2.3]
struct Decided {
    std::vector<Acceptance> decided;
};
using consensus::CatchUpNotice;
/// Campaign at once.
struct Campaign {};
using consensus::BootId;
using consensus::Declined;
using consensus::ReadReply;
using consensus::ReadRequest;

using Body = std::variant<Poll, PollReply, Prepare, Promise, Accept, Accepted, Decided,
                          CatchUpNotice, Campaign, ReadRequest, ReadReply, Declined>;
struct Message {
    Header header;
    Body body;
};

Buffer encode(const Header& header, const Body& body);
/// Errors: codec_errc. In a decoded Promise slots ascend, from `first` on; configurations decode.
Result<Message> decode(ByteView bytes);

/// Values are encoded alike in the journal and in messages. Their slot follows from their place.
void fields(auto& codec, Like<Value> auto& it) {
    codec.one_of(it.kind, Kind::payload, Kind::configuration);
    codec(it.origin);
    codec.bytes(it.data, value_bytes_max);
    codec.expect([&] {
        return (it.kind != Kind::filler || it.data->empty()) &&
               (it.kind != Kind::configuration || decoded<Configuration>(*it.data));
    });
}
void fields(auto& codec, Like<Ballot> auto& it) {
    counters(codec, it.round);
    codec(it.proposer, it.incarnation);
}
void fields(auto& codec, Like<Acceptance> auto& it) {
    counters(codec, it.slot);
    codec(it.ballot, it.value);
}

}  // namespace holdfast::paxos
