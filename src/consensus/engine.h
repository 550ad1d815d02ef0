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
#include <vector>

#include "base/u256.h"
#include "consensus/effect.h"

namespace holdfast::consensus {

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

/// What an operator sees.
struct EngineStatus {
    std::string role;              ///< such as "leader", "follower", "learner" or "abstaining"
    uint64_t view = 0;             ///< term, ballot or view
    std::optional<NodeId> leader;  ///< as far as this node knows
    Height final;                  ///< highest position known to be final
    Height last;                   ///< highest position known, final or not
    uint64_t members_epoch = 0;    ///< of the set in which it counts quorums now
    std::string note;              ///< one line on anything unusual, with the repair; else empty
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
