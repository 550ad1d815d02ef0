// Ledgers never change what they have recorded about the archive, so everything is kept.
#include "sim/model/archive_model.h"

#include "crypto/hash.h"
#include "ledger/state/store_layout.h"

namespace holdfast::sim {

std::optional<archive::Manifest> find_manifest(std::span<const NodeView> machines,
                                               const chain::SealedRange& range) {
    const Bytes key = ledger::keys::manifest_at(range.number);
    for (const NodeView& machine : machines) {
        const auto bytes = machine.store->get(env::Column::meta, key);
        if (bytes && crypto::sha256(*bytes) == range.manifest)
            return archive::decode_manifest(*bytes);
    }
    return std::nullopt;
}

ledger::ArchiveCounts ArchiveModel::read(NodeId node) {
    const ledger::LedgerView reader = ledger::reader_at_head(*stage_.view(node).store);
    const auto slots = ledger::validators_slots(reader);
    const ledger::ArchiveCounts counts = ledger::read_archive_counts(slots);
    while (placements_.size() < counts.placements)
        placements_.push_back(ledger::read_keepers(slots, placements_.size() + 1));
    while (ranges_.size() < counts.ranges)
        ranges_.push_back(ledger::read_archived_range(slots, ranges_.size()));
    return counts;
}

const archive::Manifest* ArchiveModel::manifest(uint64_t range) {
    const auto known = manifests_.find(range);
    if (known != manifests_.end()) return &known->second;
    auto found = find_manifest(stage_.node_views(), ranges_.at(range).range);
    return found ? &manifests_.emplace(range, std::move(*found)).first->second : nullptr;
}

// NOLINTNEXTLINE(misc-no-recursion): once for each placement
std::vector<NodeId> ArchiveModel::keepers(uint64_t range, uint64_t placement) {
    const uint64_t first = ranges_.at(range).placement;
    const archive::Manifest* names = manifest(range);
    if (placement < first || names == nullptr) return {};
    const auto known = keepers_.find({range, placement});
    if (known != keepers_.end()) return known->second;
    const auto ring = rings_.try_emplace({placement, names->pieces.size()},
                                         placements_.at(placement - 1), names->pieces.size());
    std::vector<NodeId> now = ring.first->second.of(range);
    if (placement > first) {
        const std::vector<NodeId> before = keepers(range, placement - 1);
        now = now.empty() ? before : placement::stay_where_possible(before, now);
    }
    return keepers_.emplace(std::pair(range, placement), std::move(now)).first->second;
}

}  // namespace holdfast::sim
