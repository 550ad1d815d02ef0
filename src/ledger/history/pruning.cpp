// Deletes bodies. Headers, certificates and the index of hashes stay.
#include "ledger/history/pruning.h"

#include "base/portion.h"
#include "ledger/bundle_logs.h"
#include "ledger/history/block_records.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

using env::Column;
using keys::BlockPart;

constexpr std::string_view pruned_key = "pruned";  ///< bodies below are erased
/// The result of `indexed_from`, and the lowest block that it was written for. Snapshots and
/// earlier releases move the lowest block alone, and so make it void.
constexpr std::string_view indexed_from_key = "indexed_from", indexed_for_key = "indexed_for";
/// Of the bodies in one step: some 30,000 payments, or as many empty blocks.
constexpr size_t step_bytes = 4 << 20, step_bytes_least = 4 << 10;
constexpr size_t block_cost_bytes = 128;

}  // namespace

void prune_bodies(env::StateStore& store, Height keep_from) {
    const uint64_t pruned = meta_number(store, pruned_key).value_or(0);
    const uint64_t lowest = meta_number(store, keys::lowest_block).value_or(0);
    if (keep_from.value <= pruned) return;
    keep_open_bundles(store, keep_from);
    // First the blocks are hidden, then deleted. An interruption leaves only hidden ones, and the
    // next call deletes them, because `pruned` has not moved.
    if (keep_from.value > lowest) {
        env::Batch batch;
        set_lowest_block(store, keep_from, batch);
        store.write(std::move(batch));
    }
    for (const BlockPart part : {BlockPart::body, BlockPart::receipts, BlockPart::checkpoint}) {
        // With proof of work, checkpoints replace certificates in proofs, and for linked ledgers.
        if (part == BlockPart::checkpoint && meta_number(store, keys::final)) continue;
        store.erase_range(Column::blocks, keys::block_part(part, Height(pruned)),
                          keys::block_part(part, keep_from));
    }
    store.write({{Column::meta, to_bytes(pruned_key), encode_number(keep_from.value)}});
}

std::optional<Height> pruned_block_of(const env::StateView& store, const Hash32& transaction) {
    const Height lowest(meta_number(store, keys::lowest_block).value_or(0));
    const auto record =
        lowest == Height{} ? std::nullopt : store.get(Column::hashes, transaction.view());
    const auto place = record ? decode_place(*record) : std::nullopt;
    return place && place->height < lowest ? std::optional(place->height) : std::nullopt;
}

Height indexed_from(const env::StateView& store) {
    const uint64_t lowest = meta_number(store, keys::lowest_block).value_or(0);
    if (meta_number(store, indexed_for_key) != lowest) return Height(lowest);
    return Height(meta_number(store, indexed_from_key).value_or(lowest));
}

Height pruning_step(const env::StateView& store, Height keep_from) {
    const Height lowest(meta_number(store, keys::lowest_block).value_or(0));
    const Bytes first = keys::block_part(BlockPart::body, lowest);
    Height step = keep_from;
    size_t bytes = 0;
    store.scan(Column::blocks, first, [&](ByteView key, ByteView body) {
        if (key.front() != first.front()) return false;
        const Height height(keys::read_big_endian(key.subspan(1)));
        if (bytes >= portion(step_bytes, step_bytes_least)) step = std::min(step, height);
        bytes += block_cost_bytes + body.size();
        return height < step;
    });
    return step;
}

void set_lowest_block(const env::StateView& store, Height lowest, env::Batch& batch) {
    put_meta(batch, keys::lowest_block, encode_number(lowest.value));
    put_meta(batch, indexed_for_key, encode_number(lowest.value));
    put_meta(batch, indexed_from_key, encode_number(std::min(indexed_from(store), lowest).value));
    if (meta_number(store, pruned_key).value_or(0) > lowest.value)
        put_meta(batch, pruned_key, encode_number(lowest.value));
}

}  // namespace holdfast::ledger
