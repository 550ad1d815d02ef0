// Fetches the state of a certified block, when no member sends the blocks that lead there. The
// source needs no trust. The node follows each change of members from its own newest certified
// block on, and so learns which members may certify the offered block. The state must then hash to
// the root in that block's header. Until both checks have passed, the old state stays in force.
#pragma once

#include <functional>
#include <set>

#include "node/sync/sync_source.h"

namespace holdfast::node {

class SnapshotFetch {
  public:
    struct Hooks {
        /// The snapshot has replaced the ledger in the store.
        std::function<void(const SnapshotOffer&)> taken;
        /// Returns a job that runs on the execution lane just before the snapshot deletes the
        /// blocks below this height. The job writes this node's archive pieces of those blocks. It
        /// returns false if the disk has no space for them, and the snapshot then waits.
        std::function<std::function<bool()>(Height below)> saving;
        /// Called after each job of `saving`, whatever its result, and before `taken`.
        std::function<void()> import_ended;
    };

    SnapshotFetch(const Context& context, ledger::Ledger& ledger, SyncSource& source, Hooks hooks)
        : context_(context), ledger_(ledger), source_(source), hooks_(std::move(hooks)) {}

    void start();
    [[nodiscard]] bool expects_offer(NodeId from) const { return expects(from, Phase::offer); }
    void on_offer(NodeId from, SnapshotOffer& offer);
    void on_history(NodeId from, HistoryReply& reply);
    /// Takes the body of the snapshot's block, in the phase `body`.
    void on_blocks(NodeId from, BlocksReply& reply);
    void on_chunk(NodeId from, ChunkReply& reply);
    /// Call it when the source has not replied in time, or when the import has waited for space.
    void on_timeout();
    /// The node has caught up. By its next snapshot, each peer may have the body again.
    void on_caught_up() { without_body_.clear(); }

  private:
    /// The steps of one attempt, in order. If the source fails in any of them, the node gives it up
    /// and requests blocks again. The next attempt begins at `offer`.
    enum class Phase : uint8_t {
        offer,     ///< the source is asked for its newest certified block
        history,   ///< the source is asked for the changes of members up to that block
        body,      ///< the source is asked for the block, which may have a vote for newer rules
        chunks,    ///< the state arrives, and is staged next to the old one
        importing  ///< the state is checked and installed, or waits for space on the disk
    };

    void request();
    void renew_offer();
    /// The last block whose change of members the history must include.
    [[nodiscard]] Height last_of_history() const;
    [[nodiscard]] Status check_offer(const SnapshotOffer& offer,
                                     const chain::Recovery* recovery) const;
    void follow_history(std::vector<chain::MemberChange> changes);
    /// Runs on the execution lane. The changes before an invalid one stay imported.
    Status import_history(const std::vector<chain::MemberChange>& changes, Height offered);
    void fetch_state();
    void finish_import();
    void import_finished(const Status& status);
    [[nodiscard]] bool expects(NodeId from, Phase phase) const {
        return phase_ == phase && source_.expects_snapshot(from);
    }

    static constexpr unsigned retries_max = 3;

    const Context& context_;
    ledger::Ledger& ledger_;
    SyncSource& source_;
    Hooks hooks_;
    Phase phase_ = Phase::offer;
    /// The offer of this attempt. It has a block in every phase after `offer`, but that block is
    /// proven only once the phase `history` is over.
    SnapshotOffer offer_;
    /// The offered block is the last one before a recovery. The members after it are then those of
    /// the recovery, and not those that its header names.
    bool is_at_recovery_ = false;
    /// The height above which the changes of members were last requested. A reply for another
    /// height is late, and is dropped. Null: nothing was requested for this offer yet, because the
    /// members known here may have certified the block themselves.
    std::optional<Height> history_requested_;
    /// Peers that offered a snapshot without having the body of its block. Such a peer is given up
    /// the first time, since another peer may have the body. The second time, the node takes the
    /// state without the body. Cleared when the node has caught up.
    std::set<NodeId> without_body_;
    /// Peers that sent an invalid change of members for a block that a recovery proves anyway. As
    /// above, such a peer is given up once, and the second time the valid part of its history is
    /// accepted. Cleared when a snapshot is installed.
    std::set<NodeId> with_bad_history_;
    /// The members that the newest change below the offered block has brought. Their operators
    /// decide whether a vote for newer rules in that block counts. A change in the block itself
    /// must not be included. Each offer resets it, and only the execution lane uses it.
    chain::MemberSet members_before_;
    /// Where the next chunk begins; empty for the first. A reply must repeat it, so that a late or
    /// repeated chunk is not imported.
    Bytes cursor_;
    /// Time-outs of the present request. Each useful reply resets the count.
    unsigned retries_ = 0;
    Instant renewed_at_ = {};  ///< when the source last got a request
};

}  // namespace holdfast::node
