// The effects of an engine's step, in this order, and by the rule in engine.h. Plain values.
#pragma once

#include "consensus/step.h"

namespace holdfast::consensus {

/// Append to this engine's journal.
struct Persist {
    Token token;
    Buffer record;
};
/// Best effort.
struct Send {
    NodeId to;
    Buffer bytes;
    /// It may wait this long for another message to the same node, and share its packet.
    Duration delay_max{};
};
/// One deadline, replaced by the next.
struct SetTimer {
    Instant at;
};
/// Requests a payload that follows `ancestors`: all payloads that are proposed or known but not
/// delivered, oldest first. The host leaves their transactions out. At most one request is
/// unanswered.
struct NeedPayload {
    RequestId request_id;
    std::vector<Buffer> ancestors;
    size_t bytes_max = 0;
    WallMillis time_min_ms = 0;  ///< the payload's time must not be earlier
};
/// Is the payload well formed, are its signatures good, is its time within bounds? Never: does it
/// execute. For an engine that reverts: does it name what executing the last delivered block gave?
struct Check {
    RequestId request_id;
    Buffer parent;  ///< null if it was delivered already, or if there is none
    Buffer payload;
};
struct VerifyItem {
    crypto::NodePublicKey key;
    Bytes message;
    crypto::NodeSignature signature;
};
/// Check these signatures. The answer may come at once.
struct Verify {
    RequestId request_id;
    std::vector<VerifyItem> items;
};
/// A device has this voting key of the node: let it sign, however long it takes.
struct Sign {
    RequestId request_id;
    crypto::NodePublicKey key;
    Bytes message;
};
/// The answer to this ask is no longer needed.
struct Cancel {
    RequestId request_id;
};
/// In order, without gaps. `position` is the block height; no-ops and configuration entries have
/// none. `checkpoint` is opaque to the host and stored with the block: an engine restarts from it.
struct Deliver {
    Height position;
    Buffer payload;
    Origin origin;
    Bytes checkpoint;
    std::optional<Hash32> payload_hash = {};  ///< SHA-256, if the engine has computed it anyway
};
/// Never decreases: everything delivered up to here is permanent.
struct Final {
    Height upto;
};
/// Proof of work only: undo everything delivered above this. Never below `final`.
struct Revert {
    Height above;
};
/// Too far behind: the node should sync blocks or a snapshot from peers, at least up to `upto`.
/// Other blocks of the source replace those that were delivered from `from` on but are not final.
struct CatchUp {
    Height from;
    Height upto;
    NodeId source;  ///< a peer that has them; 0: any
};
/// The journal may drop its records up to here once the ledger's own store has flushed everything
/// delivered so far. Later records repeat every promise that still binds.
struct Forget {
    Token upto;
};
/// Find the nonce that seals the header (proof_of_work.h). Replaces the last one; Cancel ends it.
struct Seal {
    RequestId request_id;
    Bytes header;
    std::array<uint8_t, 32> target{};
};
/// Serve the read once everything up to here is executed.
struct ReadAt {
    ReadId id;
    Height height;
};
struct ReadRefused {
    ReadId id;
    std::string why;
};
/// Two signed statements that contradict each other: no honest node makes both.
struct Accuse {
    Bytes evidence;
};

using Effect =
    std::variant<Persist, Send, SetTimer, NeedPayload, Check, Verify, Cancel, Deliver, Final,
                 Revert, CatchUp, Forget, Seal, ReadAt, ReadRefused, Accuse, Sign>;
using Effects = std::vector<Effect>;

/// Effects that change the ledger's chain keep their order, also across lists.
inline bool is_ordered(const Effect& effect) {
    return std::holds_alternative<Deliver>(effect) || std::holds_alternative<Final>(effect) ||
           std::holds_alternative<Revert>(effect);
}

}  // namespace holdfast::consensus
