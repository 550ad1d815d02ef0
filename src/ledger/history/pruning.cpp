// Deletes bodies. Headers and certificates stay.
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
/// Of the bodies in one step: some 30,000 payments, or as many empty blocks.
constexpr size_t step_bytes = 4 << 20, step_bytes_least = 4 << 10;
constexpr size_t block_cost_bytes = 128;

}  // namespace

void prune_bodies(env::StateStore& store, Height keep_from, TxIndexPolicy places) {
    const uint64_t pruned = meta_number(store, pruned_key).value_or(0);
    const uint64_t lowest = meta_number(store, keys::lowest_block).value_or(0);
    if (keep_from.value <= pruned) return;
    keep_open_bundles(store, keep_from);
    // First the blocks are hidden, then deleted. An interruption leaves only hidden ones, and the
    // next call deletes them, because `pruned` has not moved.
    if (keep_from.value > lowest)
        store.write({{Column::meta, to_bytes(keys::lowest_block), encode_number(keep_from.value)}});
    const auto head_record = store.get(Column::meta, view_of(keys::head));
    const auto head = head_record ? decode_head(*head_record) : std::nullopt;
    const Height end = std::min(keep_from, head ? head->height.next() : keep_from);
    const uint64_t archived = meta_number(store, keys::archived).value_or(0);
    const Height first =
        places == TxIndexPolicy::stay ? end : Height(std::max(pruned, archived + 1));
    for (Height height = first; height < end; ++height) {
        const auto body = store.get(Column::blocks, keys::block_part(BlockPart::body, height));
        if (!body) continue;
        env::Batch batch;
        for (const Hash32& hash : body_hashes(*body))
            batch.push_back({Column::hashes, to_bytes(hash.view()), std::nullopt});
        if (!batch.empty()) store.write(std::move(batch));
    }
    for (const BlockPart part : {BlockPart::body, BlockPart::receipts, BlockPart::checkpoint}) {
        store.erase_range(Column::blocks, keys::block_part(part, Height(pruned)),
                          keys::block_part(part, keep_from));
    }
    store.write({{Column::meta, to_bytes(pruned_key), encode_number(keep_from.value)}});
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
    if (meta_number(store, pruned_key).value_or(0) > lowest.value)
        put_meta(batch, pruned_key, encode_number(lowest.value));
}

}  // namespace holdfast::ledger
