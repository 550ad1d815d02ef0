// Fetches the state of a certified block, when no peer nearby keeps the blocks that lead there. The
// members that are known here, and each change of them since, show who may certify that block.
#pragma once

#include <functional>
#include <set>

#include "node/sync/sync_source.h"

namespace holdfast::node {

class SnapshotFetch {
  public:
    struct Hooks {
        /// The snapshot is in the store.
        std::function<void(const SnapshotOffer&)> taken;
        /// What must be done before the snapshot replaces the blocks below, on the lane. False: the
        /// disk has no space for it.
        std::function<std::function<bool()>(Height below)> saving;
        /// After each `saving`, whatever the result. Before `taken`.
        std::function<void()> import_ended;
    };

    SnapshotFetch(const Context& context, ledger::Ledger& ledger, SyncSource& source, Hooks hooks)
        : context_(context), ledger_(ledger), source_(source), hooks_(std::move(hooks)) {}

    void start();
    [[nodiscard]] bool expects_offer(NodeId from) const { return expects(from, Phase::offer); }
    void on_offer(NodeId from, SnapshotOffer& offer);
    void on_history(NodeId from, HistoryReply& reply);
    /// With the body of the snapshot's block.
    void on_blocks(NodeId from, BlocksReply& reply);
    void on_chunk(NodeId from, ChunkReply& reply);
    /// The source has not answered, or the import has waited for space.
    void on_timeout();
    /// No snapshot is needed any more.
    void on_caught_up() { without_body_.clear(); }

  private:
    enum class Phase : uint8_t {
        offer,     ///< a peer is asked for a snapshot
        history,   ///< it is asked who may have certified the snapshot's block
        body,      ///< and whether that block has a vote for newer rules
        chunks,    ///< the state arrives
        importing  ///< it is checked, or waits for space on the disk
    };

    void request();
    [[nodiscard]] Height last_of_history() const;
    [[nodiscard]] Status check_offer(const SnapshotOffer& offer,
                                     const chain::Recovery* recovery) const;
    void follow_history(std::vector<chain::MemberChange> changes);
    /// On the lane.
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
    SnapshotOffer offer_;
    bool is_at_recovery_ = false;              ///< one starts after the offered block
    std::optional<Height> history_requested_;  ///< changes of members above it
    std::set<NodeId> without_body_;      ///< offered a snapshot, but lack the body of its block
    std::set<NodeId> with_bad_history_;  ///< sent an invalid change before a proven block
    /// Of the last change below the offered block. Only the lane uses them.
    chain::MemberSet members_before_;
    Bytes cursor_;
    unsigned retries_ = 0;
};

}  // namespace holdfast::node
