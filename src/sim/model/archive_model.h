// A second implementation of which nodes should keep which pieces of the archive. It uses the state
// of ledgers, and nothing that a node computed from it.
#pragma once

#include <map>

#include "archive/manifest.h"
#include "ledger/validators_slots.h"
#include "sim/plan/observer.h"

namespace holdfast::sim {

class ArchiveModel {
  public:
    explicit ArchiveModel(const RunView& stage) : stage_(stage) {}

    /// Reads the state at this node's head, and returns how many ranges and placements it has.
    ledger::ArchiveCounts read(NodeId node);
    [[nodiscard]] const std::vector<ledger::ArchivedRange>& ranges() const { return ranges_; }
    /// The number of the newest placement in any ledger.
    [[nodiscard]] uint64_t placements() const { return placements_.size(); }
    /// Null if no store has it.
    const archive::Manifest* manifest(uint64_t range);
    /// The keeper of each piece under this placement. Empty before the range was sealed, and as
    /// long as no store has its manifest.
    std::vector<NodeId> keepers(uint64_t range, uint64_t placement);

  private:
    const RunView& stage_;
    std::vector<ledger::ArchivedRange> ranges_;
    std::vector<std::vector<placement::Keeper>> placements_;  ///< from 1 on
    std::map<uint64_t, archive::Manifest> manifests_;
    std::map<std::pair<uint64_t, uint64_t>, std::vector<NodeId>> keepers_;
    std::map<std::pair<uint64_t, size_t>, placement::Ring> rings_;
};

/// From any store; null if none has it.
std::optional<archive::Manifest> find_manifest(std::span<const NodeView> machines,
                                               const chain::SealedRange& range);

}  // namespace holdfast::sim
