// Checks the bytes on the disks, not what nodes report about them.
#include "sim/check/archive_copies.h"

#include <bit>
#include <set>

#include <fmt/format.h>

#include "crypto/hash.h"
#include "sim/model/archive_model.h"

namespace holdfast::sim {
namespace {

/// Sealed ranges, as the longest of the ledgers has them.
std::vector<chain::SealedRange> ranges_of(std::span<const NodeView> machines) {
    const auto newest = std::ranges::max_element(machines, {}, [](const NodeView& machine) {
        return ledger::reader_at_head(*machine.store).head();
    });
    std::vector<chain::SealedRange> ranges;
    if (newest == machines.end()) return ranges;
    const ledger::LedgerView reader = ledger::reader_at_head(*newest->store);
    const auto read = ledger::validators_slots(reader);
    const uint64_t count = ledger::read_archive_counts(read).ranges;
    for (uint64_t number = 0; number < count; ++number)
        ranges.push_back(ledger::read_archived_range(read, number).range);
    return ranges;
}

std::string range_text(const chain::SealedRange& range) {
    return fmt::format("blocks {} to {}", range.from, range.upto);
}

}  // namespace

std::string why_lost(std::span<const NodeView> machines, const chain::SealedRange& range,
                     PiecesCounted counted) {
    const auto has_blocks = [&range](const NodeView& machine) {
        const ledger::LedgerView reader = ledger::reader_at_head(*machine.store);
        return reader.lowest_block() <= range.from && reader.head() >= range.upto;
    };
    const bool are_blocks_left = std::ranges::any_of(machines, has_blocks);
    if (are_blocks_left && counted == PiecesCounted::everything) return {};
    const auto manifest = find_manifest(machines, range);
    // No node deletes blocks before it has the manifest.
    if (!manifest) return are_blocks_left ? "" : "no node knows its pieces";
    std::set<Hash32> pieces;
    size_t to_cut = 0;  // a node with the blocks cuts its own piece before it deletes them
    for (const NodeView& machine : machines) {
        bool has_piece = false;
        for (const Hash32& name : manifest->pieces) {
            const auto piece = machine.pieces->read(name);
            if (!piece || crypto::sha256(*piece) != name) continue;
            pieces.insert(name);
            has_piece = true;
        }
        if (!has_piece && has_blocks(machine)) ++to_cut;
    }
    const size_t there = pieces.size() + to_cut;
    if (there >= manifest->needed) return {};
    return fmt::format("{} of {} pieces are left, {} are needed", there, manifest->pieces.size(),
                       manifest->needed);
}

std::string lost_range(std::span<const NodeView> machines, std::span<const NodeView> ledgers,
                       PiecesCounted counted) {
    for (const chain::SealedRange& range : ranges_of(ledgers))
        if (const std::string why = why_lost(machines, range, counted); !why.empty())
            return range_text(range) + ": " + why;
    return {};
}

// Tries every choice of machines: nothing else finds the worst one for certain.
std::string lost_without_any(std::span<const NodeView> machines, uint64_t losses) {
    const uint64_t choices = uint64_t{1} << machines.size();
    const std::vector<chain::SealedRange> ranges = ranges_of(machines);
    for (uint64_t gone = 0; gone < choices; ++gone) {
        if (static_cast<uint64_t>(std::popcount(gone)) != losses) continue;
        std::vector<NodeView> left;
        for (size_t i = 0; i < machines.size(); ++i)
            if ((gone >> i & 1) == 0) left.push_back(machines[i]);
        for (const chain::SealedRange& range : ranges)
            if (!why_lost(left, range, PiecesCounted::everything).empty()) return range_text(range);
    }
    return {};
}

}  // namespace holdfast::sim
