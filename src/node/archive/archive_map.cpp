// Pieces move as little as placements allow. So the present keepers follow from all placements
// since the range was sealed.
#include "node/archive/archive_map.h"

#include <algorithm>

#include "crypto/hash.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"

namespace holdfast::node {
namespace {

/// At once: few enough that the node's thread is never busy for long.
constexpr size_t steps_max = 2048;

}  // namespace

bool ArchiveMap::follow(const ledger::LedgerView& reader) {
    const auto read = ledger::validators_slots(reader);
    const ledger::ArchiveCounts counts = ledger::read_archive_counts(read);
    if (placements_.size() < counts.placements) placed_ = 0;
    while (placements_.size() < counts.placements)
        placements_.push_back(ledger::read_keepers(read, placements_.size() + 1));
    size_t steps = steps_max;
    const size_t known = ranges_.size();
    while (ranges_.size() < counts.ranges && steps > 0) {
        --steps;
        const auto record = ledger::read_archived_range(read, ranges_.size());
        ranges_.push_back(
            {.sealed = record.range, .seen_at = reader.head(), .placement = record.placement});
        const auto names =
            store_.get(env::Column::meta, ledger::keys::manifest_at(ranges_.size() - 1));
        if (names && crypto::sha256(*names) == record.range.manifest)
            if (const auto found = archive::decode_manifest(*names)) take(*found);
    }
    if (ranges_.size() != known)
        store_.write({{env::Column::meta, to_bytes(ledger::keys::archived),
                       ledger::encode_number(ranges_.back().sealed.upto.value)}});
    for (; placed_ < ranges_.size() && steps > 0; --steps) place(ranges_[placed_++]);
    return ranges_.size() == counts.ranges && placed_ == ranges_.size();
}

bool ArchiveMap::learn(const archive::Manifest& manifest) {
    if (manifest.number >= ranges_.size()) return false;
    const Range& range = ranges_[manifest.number];

    const Bytes bytes = archive::encode(manifest);
    if (crypto::sha256(bytes) != range.sealed.manifest) return false;
    if (range.bytes != 0) return true;  // and pieces may have moved since then
    store_.write({{env::Column::meta, ledger::keys::manifest_at(manifest.number), bytes}});
    take(manifest);
    return true;
}

void ArchiveMap::take(const archive::Manifest& manifest) {
    Range& range = ranges_[manifest.number];
    range.bytes = manifest.bytes;
    range.code = manifest.code();
    range.keepers = ring(range.placement, range.code.pieces).of(manifest.number);
    place(range);
}

void ArchiveMap::place(Range& range) {
    if (range.bytes == 0) return;
    while (range.placement < placements_.size()) {
        ++range.placement;
        const auto& chosen = ring(range.placement, range.code.pieces).of(range.sealed.number);
        // If no member has capacity, the pieces stay where they are.
        if (!chosen.empty())
            range.keepers = placement::stay_where_possible(std::move(range.keepers), chosen);
    }
}

const placement::Ring& ArchiveMap::ring(uint64_t placement, size_t pieces) {
    const auto key = std::pair(placement, pieces);
    const auto place = rings_.find(key);
    if (place != rings_.end()) return place->second;
    return rings_.emplace(key, placement::Ring(placements_.at(placement - 1), pieces))
        .first->second;
}

std::optional<archive::Manifest> ArchiveMap::manifest(uint64_t number) const {
    const auto bytes = store_.get(env::Column::meta, ledger::keys::manifest_at(number));
    return bytes ? archive::decode_manifest(*bytes) : std::nullopt;
}

const ArchiveMap::Range* ArchiveMap::find(Height height) const {
    const auto place = std::ranges::lower_bound(
        ranges_, height, {}, [](const Range& range) { return range.sealed.upto; });
    if (place == ranges_.end() || height < place->sealed.from) return nullptr;
    return &*place;
}

}  // namespace holdfast::node
