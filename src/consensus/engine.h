// The engine contract: one input in, an ordered list of effects out. Every engine is a pure state
// machine behind this header. The host (node/engine_host.h) passes it inputs and carries out its
// effects. The same state and inputs give the same effects: no I/O, clock, thread or global
// randomness.
//
// The one ordering rule: an effect takes place only after every Persist before it in its own list
// is durable. So a vote is [Persist, Send]. A leader writes its disk in parallel, [Send, Persist],
// and counts itself after Durable. Deliver, Final and Revert also keep their order across lists. A
// Persist never waits for another. The manual is consensus/README.md.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/bytes.h"
#include "base/number.h"
#include "base/time.h"
#include "base/u256.h"
#include "consensus/quorum.h"

namespace holdfast::consensus {

// The inputs of an engine's step. They are plain values.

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
enum class AdminAction : uint8_t {
    transfer_leadership,
    start_mining,
    stop_mining,
    hand_over,         ///< the node will stop soon: it gives its turns away, and still votes
    execution_lags,    ///< the host cannot answer NeedPayload for now
    execution_ready,   ///< it can again
    proposal_overdue,  ///< the leader `target` has had time to propose a waiting transaction
};
struct Admin {
    AdminAction action = AdminAction::transfer_leadership;
    NodeId target;  ///< of a transfer; 0: the most up-to-date member
};
/// Proof of work found.
struct Sealed {
    RequestId request_id;
    uint64_t nonce = 0;
};
/// All nodes that this node can reach now. With closed membership, it is only a hint.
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

// The effects of an engine's step, in this order, and by the ordering rule. They are plain values.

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

/// What the reader of the journal found. Unless it is intact, the engine does not vote until it is
/// safely past everything that it may have promised.
enum class JournalHealth : uint8_t {
    intact,
    damaged,  ///< a record at or below what was durable is gone or wrong
    lost,     ///< a new journal, for a member that may have had one
};

struct Base {
    Height applied;    ///< what the ledger's store holds; delivery resumes at applied + 1
    Bytes checkpoint;  ///< the checkpoint stored with that block; empty at genesis
    Members members;   ///< in force in the state after that block
    /// From that block's header; null at genesis. The checkpoint has to match it.
    std::optional<Origin> origin = {};
    /// For engines that revert: checkpoints of the blocks before it, oldest first, starting at the
    /// final block or earlier (none if only genesis is final). Otherwise empty.
    std::vector<Bytes> earlier = {};
    /// Also for them: the store was told that blocks up to here are never rolled back.
    Height final = {};
};

/// What the checkpoint of a block proves.
struct Proven {
    Hash32 payload;          ///< payload_digest (proof_of_work.h) of its payload
    U256 work;               ///< of the chain up to it
    WallMillis time_ms = 0;  ///< as its miner says
};

struct JournalRecord {
    Token token;
    Buffer bytes;
};

/// The note of an engine whose journal has records that it cannot read, or of another incarnation.
inline constexpr std::string_view promises_lost_note =
    "promises in this journal are lost: stop the node and run `holdfast init --rejoin --discard`";

enum class SlowPart : uint8_t { unknown, disk, execution };
/// A member that is heard, but makes too little progress. It may be this node. Of another one, it
/// is a guess or that member's own word.
struct SlowMember {
    NodeId id;
    SlowPart part = SlowPart::unknown;
    bool operator==(const SlowMember&) const = default;
};

/// What an operator sees.
struct EngineStatus {
    std::string role;              ///< such as "leader", "follower", "learner" or "abstaining"
    uint64_t view = 0;             ///< term, ballot or view
    std::optional<NodeId> leader;  ///< as far as this node knows
    Height final;                  ///< highest position known to be final
    Height last;                   ///< highest position known, final or not
    uint64_t members_epoch = 0;    ///< of the set in which it counts quorums now
    std::string note;              ///< one line on anything unusual, with the repair; else empty
    bool must_rejoin = false;      ///< the repair of that note is `init --rejoin --discard`
    /// After `hand_over`: the others would still wait for this node if it stopped now.
    bool is_handing_over = false;
    std::vector<SlowMember> slow = {};
};

/// Plain data for checkers: name -> number, in a fixed order.
using Probe = std::vector<std::pair<std::string_view, uint64_t>>;

class Engine {
  public:
    virtual ~Engine() = default;
    /// Appends what is to be done to `out`, in order.
    virtual void step(Instant now, Input input, Effects& out) = 0;
    [[nodiscard]] virtual EngineStatus status() const = 0;
    /// The leader of the status alone, since it is read at every tick; null id if none is known.
    [[nodiscard]] virtual NodeId leader() const { return status().leader.value_or(NodeId{}); }
    /// All voters that it counts, or may have to count: during a change of members, both the old
    /// and the new set.
    [[nodiscard]] virtual std::vector<NodeId> counted() const { return {}; }
    [[nodiscard]] virtual Probe probe() const = 0;
    /// For engines that revert, to check fetched blocks: null if the block of `checkpoint` cannot
    /// follow the block of `parent`. An empty `parent` is genesis.
    [[nodiscard]] virtual std::optional<Proven> prove(ByteView /*parent*/,
                                                      ByteView /*checkpoint*/) const {
        return std::nullopt;
    }
};

}  // namespace holdfast::consensus
