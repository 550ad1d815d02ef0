// The inputs of an engine's step. The effects are in effect.h, the rule for their order in
// engine.h. Plain values.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "base/number.h"
#include "base/time.h"
#include "consensus/members.h"

namespace holdfast::consensus {

/// A place in the journal. Tokens only grow and are never reused, not even after a truncation.
using Token = Ordinal<struct TokenTag>;
/// Identifies a question to the host, so that an answer to an older one is recognized.
using RequestId = Ordinal<struct RequestTag>;
using ReadId = Ordinal<struct ReadTag>;

/// Where a payload came from. Execution uses it, so it is the same on all nodes.
struct Origin {
    NodeId proposer;
    uint64_t epoch = 0;
    uint64_t view = 0;
    bool operator==(const Origin&) const = default;
};

enum class Verdict : uint8_t { ok, bad, later };

/// The last requested deadline has passed.
struct Tick {};
/// From an authenticated peer. It may be lost, late, repeated, reordered or hostile.
struct Received {
    NodeId from;
    Buffer bytes;
};
/// Everything persisted up to this token is on stable storage.
struct Durable {
    Token token;
};
/// The answer to NeedPayload.
struct PayloadReady {
    RequestId request_id;
    Buffer payload;
    WallMillis time_ms = 0;  ///< of the payload, for engines whose headers repeat it
    /// The other nodes may learn this much later that it is final: no client of theirs waits.
    Duration notice_delay{};
};
/// The answer to Check.
struct Checked {
    RequestId request_id;
    Verdict verdict = Verdict::ok;
    WallMillis time_ms = 0;  ///< of the payload
};
/// The answer to Verify: one verdict for each item.
struct Verified {
    RequestId request_id;
    std::vector<bool> valid;
};
/// The answer to Sign.
struct Signed {
    RequestId request_id;
    crypto::NodeSignature signature;
};
/// The node caught up outside the engine: the ledger now stands at `position`.
struct Synced {
    Height position;
    Bytes checkpoint;
    Members members;
    std::optional<Origin> origin = {};  ///< as in Base
    std::vector<Bytes> earlier = {};    ///< as in Base
};
/// The ledger decided on a change in block `boundary`, which is certified. An engine with epochs
/// gets this at the end of each epoch, changed or not.
struct MembersChanged {
    Height boundary;
    Members members;
};
/// A linearizable read needs its place in the order.
struct Read {
    ReadId id;
};
enum class AdminAction : uint8_t { transfer_leadership, start_mining, stop_mining };
struct Admin {
    AdminAction action = AdminAction::transfer_leadership;
    NodeId target;  ///< of a transfer; 0: the most up-to-date member
};
/// Proof of work found.
struct Sealed {
    RequestId request_id;
    uint64_t nonce = 0;
};
/// All nodes that this node can reach now. Engines with closed membership ignore it.
struct Neighbours {
    std::vector<NodeId> reachable;
};
/// Members that no node hears, as far as this one knows. Replaces the last list. It is a guess: it
/// may cost a member its turn, but no promise may depend on it.
struct SilentMembers {
    std::vector<NodeId> members;
};

/// Parameters of the ledger that have changed, or time-outs that follow the network. Other nodes
/// may use other ones.
struct TimingChanged {
    Duration election_timeout{}, heartbeat{};
    Duration delta{}, empty_interval{};
    size_t payload_bytes_max = 0;
};

using Input =
    std::variant<Tick, Received, Durable, PayloadReady, Checked, Verified, Synced, MembersChanged,
                 Read, Admin, Sealed, Neighbours, SilentMembers, TimingChanged, Signed>;

}  // namespace holdfast::consensus
