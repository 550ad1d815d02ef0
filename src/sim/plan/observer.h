// What checkers see of a run, and how they report a broken rule. After every event, they get
// everything that happened in it, in order. They never call the code that they check.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "chain/genesis/genesis.h"
#include "consensus/engine.h"
#include "env/piece_store.h"
#include "env/state_store.h"
#include "env/transport.h"
#include "ledger/ledger.h"
#include "sim/plan/plan.h"

namespace holdfast::node {
class Node;
}

namespace holdfast::sim {

/// Why a boot (from one start of a node to its end) ended.
enum class CrashCause : uint8_t { killed, power_lost, disk_failed };

/// A node as seen from outside. Pointers are null while it is down.
struct NodeView {
    NodeId id;
    bool up = false;
    bool paused = false;
    uint64_t boots = 0;                         ///< number of starts so far
    const consensus::Engine* engine = nullptr;  ///< the production engine itself, not a wrapper
    const node::Node* node = nullptr;
    const env::StateStore* store = nullptr;  ///< the machine's: also there while the node is down
    const env::PieceStore* pieces = nullptr;
    /// Of a column of the store, see env::MemoryStore.
    std::function<uint64_t(env::Column)> fingerprint = {};
};

/// What a node's engine is restored from.
struct NodeStart {
    const consensus::Base& base;
    const std::vector<consensus::JournalRecord>& records;
    consensus::JournalHealth health;
    uint64_t incarnation;  ///< of the journal
};

/// What checkers may ask at any time.
class RunView {
  public:
    virtual ~RunView() = default;
    [[nodiscard]] virtual const Plan& plan() const = 0;
    [[nodiscard]] virtual const chain::Genesis& genesis() const = 0;
    [[nodiscard]] virtual Duration now() const = 0;  ///< simulated, since the start
    [[nodiscard]] virtual std::vector<NodeId> nodes() const = 0;
    [[nodiscard]] virtual NodeView view(NodeId node) const = 0;
    [[nodiscard]] std::vector<NodeView> node_views() const {
        std::vector<NodeView> all;
        for (const NodeId id : nodes()) all.push_back(view(id));
        return all;
    }
    /// The nodes healed at the end. Empty if not known: then it is the nodes that are up.
    [[nodiscard]] virtual std::vector<NodeId> core() const { return {}; }
    /// All honest nodes are healed, also those without a seat.
    [[nodiscard]] virtual bool are_all_healed() const { return false; }
};

/// A linearizable read, or a transfer, as its client saw it.
struct Call {
    uint64_t id = 0;
    OperationKind kind{};
    uint64_t account = 0;
    NodeId node;
    Duration invoked{};
    Hash32 transaction;  ///< of transfers: the same for each attempt, but not for a higher bid
};
struct CallResponse {
    Duration at{};
    Height height;  ///< transfers: of the block with it; reads: the point in the order
    U256 balance;   ///< reads: of the account at that height, as the node's store has it
};

/// One rule, or one small family of rules.
class Checker {
  public:
    virtual ~Checker() = default;
    /// The name in mutation scores and reports.
    [[nodiscard]] virtual std::string_view name() const = 0;

    /// A boot begins. Called before the first step of its engine.
    virtual void on_start(NodeId /*node*/, const NodeStart& /*start*/) {}
    /// The boot that has just begun was restored from records that are not all durable.
    virtual void on_unsynced_start(NodeId /*node*/) {}
    virtual void on_end(NodeId /*node*/, CrashCause /*why*/) {}
    /// The node's journal was wiped, lost or damaged.
    virtual void on_journal_lost(NodeId /*node*/) {}
    /// Before and after every step of an engine. `effects` are those that this step appended.
    virtual void on_input(NodeId /*node*/, const consensus::Input& /*input*/) {}
    virtual void on_effects(NodeId /*node*/, const consensus::Engine& /*engine*/,
                            std::span<const consensus::Effect> /*effects*/) {}
    /// The step set its engine's timer, which will ring after this long.
    virtual void on_timer(NodeId /*node*/, Duration /*wait*/) {}
    /// The node handed a message (as node/shared/messages.h encodes it) to its transport.
    virtual void on_send(NodeId /*from*/, NodeId /*to*/, ByteView /*message*/) {}
    /// The same for a dishonest node. Nothing else is reported about those.
    virtual void on_lie(NodeId /*from*/, NodeId /*to*/, ByteView /*message*/) {}
    /// Sessions, if the plan has any. The node starts a new session with the peer, which counts
    /// messages from one; the session has this connection; it is to send this message; the node
    /// received this message over that connection.
    virtual void on_session(NodeId /*node*/, NodeId /*peer*/) {}
    virtual void on_connected(NodeId /*node*/, NodeId /*peer*/, uint64_t /*connection*/) {}
    virtual void on_queued(NodeId /*from*/, NodeId /*to*/, env::Priority /*priority*/,
                           ByteView /*message*/) {}
    virtual void on_handed(NodeId /*node*/, NodeId /*from*/, uint64_t /*connection*/,
                           ByteView /*message*/) {}
    /// The node closes a connection because of what the peer did, or cannot read its message.
    virtual void on_blamed(NodeId /*node*/, NodeId /*peer*/, const Error& /*why*/) {}
    /// All records up to `token` are durable, according to the disk itself.
    virtual void on_disk_synced(NodeId /*node*/, consensus::Token /*token*/) {}
    virtual void on_block(NodeId /*node*/, const ledger::Executed& /*executed*/) {}
    /// The node has written a piece of the archive, or is about to delete one. Faults do not count.
    virtual void on_piece_written(NodeId /*node*/, const Hash32& /*name*/, ByteView /*bytes*/) {}
    virtual void on_piece_removed(NodeId /*node*/, const Hash32& /*name*/) {}
    /// The node deletes old blocks from its store; everything in the store is on disk.
    virtual void on_blocks_erased(NodeId /*node*/) {}
    virtual void on_store_flushed(NodeId /*node*/) {}
    /// With proof of work: its ledger rolled blocks back, and others will follow.
    virtual void on_rolled_back(NodeId /*node*/, const ledger::RolledBack& /*taken*/) {}
    /// A client or an operator created this transaction.
    virtual void on_made(const Hash32& /*transaction*/) {}
    /// A node told a client that it admitted this transaction.
    virtual void on_admitted(NodeId /*node*/, const chain::RecoveredTransaction& /*taken*/) {}
    virtual void on_call(const Call& /*call*/) {}
    virtual void on_response(const Call& /*call*/, const CallResponse& /*response*/) {}
    virtual void after_event() {}
    /// What the end of the run must wait for, as text. Empty if nothing.
    [[nodiscard]] virtual std::string waits_for() const { return {}; }
    /// All nodes of the healed core agree and are idle.
    virtual void at_end() {}

    /// Broken rules since the last call, oldest first.
    std::vector<std::string> take_findings() { return std::exchange(findings_, {}); }

  protected:
    void violated(std::string what) { findings_.push_back(std::move(what)); }
    void violated_all(std::vector<std::string> problems) {
        for (std::string& what : problems) violated(std::move(what));
    }

  private:
    std::vector<std::string> findings_;
};

}  // namespace holdfast::sim
