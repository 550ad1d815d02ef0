// Cuts final blocks into ranges, and submits them to the ledger. Each member signs its result. When
// a quorum has the same result, one of them sends it as a transaction.
#pragma once

#include "archive/range.h"
#include "node/archive/archive_map.h"
#include "node/members/payer.h"

namespace holdfast::node {

class Sealer {
  public:
    Sealer(const Context& context, Payer& payer, ArchiveMap& map)
        : context_(context), payer_(payer), map_(map) {}

    void on_message(NodeId from, const SealVote& vote);
    /// The map is up to date.
    void on_look();
    /// A range waits for the ledger.
    [[nodiscard]] bool is_at_work() const { return own_.has_value(); }

  private:
    void seal_next();
    void broadcast_vote();
    void bring_due();
    void redo_placement();
    [[nodiscard]] uint64_t gas() const;

    const Context& context_;
    Payer& payer_;
    ArchiveMap& map_;
    std::shared_ptr<archive::RangeBuilder> builder_;  ///< belongs to the lane while `is_busy_`
    bool is_busy_ = false;
    std::optional<archive::Manifest> own_;  ///< of the next range, as this node has cut it
    uint64_t own_epoch_ = 0;                ///< of the members at that time
    std::map<NodeId, SealVote> votes_;      ///< each member's newest signature
    std::optional<Instant> bring_at_;       ///< if a quorum has the same result
    Instant vote_at_, place_at_;
};

}  // namespace holdfast::node
