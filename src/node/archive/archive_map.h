// One node's view of the ledger's archive: the ranges, and which member keeps which piece by the
// newest placement (ledger/contracts/archive.h). All nodes derive the same from the same ledger.
#pragma once

#include <map>

#include "archive/manifest.h"
#include "ledger/validators_slots.h"
#include "placement/ring.h"

namespace holdfast::node {

class ArchiveMap {
  public:
    struct Range {
        chain::SealedRange sealed;
        Height seen_at;                    ///< the head when this node first saw it
        uint64_t placement = 0;            ///< the one that names `keepers`
        uint64_t bytes = 0;                ///< of the full range; 0: its manifest is not known here
        archive::Code code = {};           ///< from the manifest
        std::vector<NodeId> keepers = {};  ///< by piece; empty: no member had capacity so far
    };

    explicit ArchiveMap(env::StateStore& store) : store_(store) {}

    /// Follows the ledger, a part at a time. True: it is up to date.
    bool follow(const ledger::LedgerView& reader);
    /// Stores it permanently. False: the ledger names another one.
    bool learn(const archive::Manifest& manifest);

    [[nodiscard]] const std::vector<Range>& ranges() const { return ranges_; }
    /// The newest; 0: there is none.
    [[nodiscard]] uint64_t placement() const { return placements_.size(); }
    [[nodiscard]] std::optional<archive::Manifest> manifest(uint64_t number) const;
    /// Null: the block is in no range.
    [[nodiscard]] const Range* find(Height height) const;

  private:
    void take(const archive::Manifest& manifest);
    void place(Range& range);
    const placement::Ring& ring(uint64_t placement, size_t pieces);

    env::StateStore& store_;
    std::vector<Range> ranges_;
    std::vector<std::vector<placement::Keeper>> placements_;  ///< from 1 on
    std::map<std::pair<uint64_t, size_t>, placement::Ring> rings_;
    size_t placed_ = 0;  ///< so many ranges use the newest placement
};

}  // namespace holdfast::node
