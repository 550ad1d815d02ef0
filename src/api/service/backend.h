// What the API needs from a node, and no more. The application implements it with a running node,
// and tests with a double. All calls are thread-safe. Callbacks come on any thread, and must not
// block. The default implementations are those of a backend without a pool, peers and an archive.
#pragma once

#include <functional>
#include <memory>

#include "ledger/ledger.h"
#include "ledger/ledger_view.h"
#include "ledger/simulate/simulate.h"
#include "links/differences.h"
#include "mempool/mempool.h"
#include "node/shared/config.h"
#include "node/shared/status.h"

namespace holdfast::api {

struct PeerStatus {
    NodeId id;
    std::string endpoint;
    bool connected = false;
    std::string last_error;
    Errc last_error_code = {};
    bool has_no_listener = false;
    uint64_t messages_sent = 0, messages_received = 0, messages_resent = 0, messages_dropped = 0;
    uint64_t queued_bytes = 0, in_flight_bytes = 0;
};

struct PendingTransaction {
    ledger::TransactionPtr transaction;    ///< null if it is not pooled here
    std::optional<Error> dropped_because;  ///< if it was, and why it was dropped
};

namespace errc {
inline constexpr Errc copy_ended{"backup.ended"};  ///< not continued for too long
inline constexpr Errc copies_busy{"backup.busy"};  ///< too many copies at once
}  // namespace errc

/// A part of a copy of the whole store at one moment (storage/store_copy.h).
struct StorePiece {
    uint64_t copy = 0;         ///< identifies the copy
    uint64_t store_bytes = 0;  ///< with the first piece: the approximate size of the copy
    Bytes records;
    Bytes next;  ///< where the next piece starts; empty: this was the last
};

/// A part of a range of the archive, as large as one response allows.
struct RangePart {
    Height from, upto;   ///< its blocks
    uint64_t bytes = 0;  ///< of the whole range, for archive::decode_range
    Bytes part;
};

using BlockListener = std::function<void(std::shared_ptr<const ledger::Executed>)>;
using RolledBackListener = std::function<void(std::shared_ptr<const ledger::RolledBack>)>;
using JumpListener = std::function<void(const chain::Header&)>;

class Backend {  // NOLINTBEGIN(performance-unnecessary-value-param): others keep `done`
  public:
    virtual ~Backend() = default;

    [[nodiscard]] virtual const chain::Genesis& genesis() const = 0;
    /// With its accounts, which a node does not keep in memory. Errors: those of reading it again.
    [[nodiscard]] virtual Result<chain::Genesis> whole_genesis() const { return genesis(); }
    [[nodiscard]] virtual Hash32 genesis_hash() const = 0;  ///< chain::genesis_hash, not block 0's
    /// ledger::newest_instance. It changes only while no server runs.
    [[nodiscard]] virtual Hash32 instance() const { return genesis_hash(); }
    /// Fails if the node knows that the ledger may have gone on without it. It never waits. Errors:
    /// node.no_leader, node.stopped.
    [[nodiscard]] virtual Status check_current() const { return {}; }
    /// A view at the latest executed block.
    [[nodiscard]] virtual ledger::LedgerView reader() const = 0;
    /// Why state that this thread has read since the last call is missing. Only for a backend that
    /// fetches state from elsewhere.
    [[nodiscard]] virtual std::optional<Error> take_read_failure() { return std::nullopt; }

    /// What is known of the next block, for calls on `pending`. A real node knows nothing of it.
    [[nodiscard]] virtual ledger::BlockOverride next_block() const { return {}; }

    /// Admission only. The transaction has passed chain::recover_transaction already. Errors:
    /// mempool::errc, node.stopped, node.reads_only.
    virtual void submit(ledger::TransactionPtr transaction, std::function<void(Status)> done) = 0;
    /// The same for a client that waits for the receipt: the transaction must be executable next.
    virtual void submit_ready(ledger::TransactionPtr transaction,
                              std::function<void(Status)> done) = 0;
    /// The transactions that `calls` submits on this thread may reach the node at once. Then they
    /// are proposed together, not the first one alone.
    virtual void together(const std::function<void()>& calls) { calls(); }
    using Together = std::function<void(const std::function<void()>& calls)>;
    /// Does the part of admission that needs no order, on the calling worker. The result replaces
    /// `together` for calls that submit these transactions, or some of them, in this order.
    virtual Together prepare(const std::vector<ledger::TransactionPtr>& /*transactions*/) {
        return [this](const std::function<void()>& calls) { together(calls); };
    }
    // From the pool. Errors: node.overloaded. It does not mean that the pool is empty: a sender
    // that thought so would use a nonce twice.
    /// eth_getTransactionCount(pending).
    virtual void next_nonce(const Address& account, std::function<void(Result<uint64_t>)> done) {
        done(reader().account_at_head(account).nonce);
    }
    virtual void find_pending(const Hash32& /*hash*/,
                              std::function<void(Result<PendingTransaction>)> done) {
        done(PendingTransaction{});
    }
    virtual void pooled_of(const Address& /*sender*/,
                           std::function<void(Result<mempool::Mempool::SenderQueue>)> done) {
        done(mempool::Mempool::SenderQueue{});
    }
    virtual void pooled(std::function<void(Result<mempool::BySender>)> done) {
        done(mempool::BySender{});
    }
    /// A point in the order that is at or after everything acknowledged before the call: once
    /// `done` is called, `reader()` shows it. Errors: node.no_leader, node.stopped, node.timeout.
    virtual void linearizable(std::function<void(Result<Height>)> done) { done(reader().head()); }
    /// The same, but a node that never serves such reads reports its own head.
    virtual void linearizable_if_offered(std::function<void(Result<Height>)> done) {
        linearizable(std::move(done));
    }
    virtual void status(std::function<void(node::NodeStatus)> done) = 0;
    [[nodiscard]] virtual std::vector<PeerStatus> peers() const { return {}; }
    /// With the ledgers that this node relays for. Null: it has not compared any totals.
    [[nodiscard]] virtual std::optional<std::vector<links::Difference>> link_differences() const {
        return std::nullopt;
    }
    /// Every executed block from now on, in order. The listener lives as long as the backend.
    virtual void subscribe(BlockListener /*listener*/) {}
    /// `subscribe` may leave out blocks without transactions.
    [[nodiscard]] virtual bool omits_empty_blocks() const { return false; }
    /// Blocks that were rolled back, in one order with the executed ones. Only with proof of work.
    virtual void subscribe_rolled_back(RolledBackListener /*listener*/) {}
    /// The head after each snapshot, in the same order.
    virtual void subscribe_jumps(JumpListener /*listener*/) {}

    /// The range with this block, from the nodes with its pieces: see archive::decode_range.
    /// Errors: archive.not_there, archive.out_of_reach.
    virtual void fetch_range(Height height, std::function<void(Result<Buffer>)> done) {
        done(fail(node::errc::not_archived, fmt::format("block {}", height)));
    }

    // For the operator's listener only.
    /// 0: to the most up-to-date member.
    virtual void transfer_leadership(NodeId /*to*/, std::function<void(Status)> done) {
        done(fail(node::errc::no_leader, "there is no node to hand it to"));
    }
    /// Errors: node.no_work.
    virtual void set_mining(bool /*on*/, std::function<void(Status)> done) {
        done(fail(node::errc::no_work));
    }
    /// `copy` 0 starts one. Errors: errc::copy_ended, errc::copies_busy.
    virtual void copy_store(uint64_t /*copy*/, const Bytes& /*cursor*/,
                            const std::function<void(Result<StorePiece>)>& done) {
        done(fail(errc::copies_busy));
    }
    /// The bytes from `at` on of the range with block `height`. Errors: those of `fetch_range`.
    virtual void old_blocks(Height height, uint64_t /*at*/,
                            const std::function<void(Result<RangePart>)>& done) {
        done(fail(node::errc::not_archived, fmt::format("block {}", height)));
    }
};  // NOLINTEND(performance-unnecessary-value-param)

}  // namespace holdfast::api
