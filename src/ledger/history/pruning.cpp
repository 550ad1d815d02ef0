// Deletes old blocks from a store, and puts them back.
#include "ledger/history/pruning.h"

#include "base/portion.h"
#include "chain/hidden_logs.h"
#include "crypto/batch.h"
#include "ledger/bundle_logs.h"
#include "ledger/ledger.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

// Deletes bodies. Headers, certificates and the index of hashes stay.

using env::Column;
using keys::BlockPart;

constexpr std::string_view pruned_key = "pruned";  ///< bodies below are erased
/// The result of `indexed_from`, and the lowest block that it was written for. Snapshots and
/// earlier releases move the lowest block alone, and so make it void.
constexpr std::string_view indexed_from_key = "indexed_from", indexed_for_key = "indexed_for";
/// Of the bodies in one step: some 30,000 payments, or as many empty blocks.
constexpr size_t step_bytes = 4 << 20, step_bytes_least = 4 << 10;
constexpr size_t block_cost_bytes = 128;
/// The checkpoints below this height are replaced.
constexpr std::string_view replaced_key = "checkpoints_replaced";
constexpr size_t replaced_in_step_max = 4096;

// Most ranges have none, and erasing a range costs a sync.
void erase_revert_data(env::StateStore& store, Height keep_from) {
    const Bytes first = keys::block_part(BlockPart::reverts, Height{});
    const Bytes end = keys::block_part(BlockPart::reverts, keep_from);
    bool has_any = false;
    store.scan(Column::blocks, first, [&](ByteView key, ByteView) {
        has_any = ByteOrder()(key, end);
        return false;
    });
    if (has_any) store.erase_range(Column::blocks, first, end);
}

}  // namespace

void prune_bodies(env::StateStore& store, Height keep_from) {
    const uint64_t pruned =
        meta_number(store, pruned_key).value_or(reader_at_head(store).first().value);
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
    erase_revert_data(store, keep_from);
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

bool replace_checkpoints(env::StateStore& store, Height keep_from, ByteView shorter) {
    const Height from(meta_number(store, replaced_key).value_or(0));
    if (keep_from <= from) return false;
    const Bytes first = keys::block_part(BlockPart::checkpoint, from);
    env::Batch batch;
    Height reached = keep_from;
    size_t read = 0;
    store.scan(Column::blocks, first, [&](ByteView key, ByteView checkpoint) {
        if (key.front() != first.front()) return false;
        const Height height(keys::read_big_endian(key.subspan(1)));
        if (++read > portion(replaced_in_step_max, 4)) reached = std::min(reached, height);
        if (height >= reached) return false;
        if (!checkpoint.empty() && !equal(checkpoint, shorter))
            batch.push_back({Column::blocks, to_bytes(key), to_bytes(shorter)});
        return true;
    });
    put_meta(batch, replaced_key, encode_number(reached.value));
    store.write(std::move(batch));
    return reached < keep_from;
}

void set_lowest_block(const env::StateView& store, Height lowest, env::Batch& batch) {
    put_meta(batch, keys::lowest_block, encode_number(lowest.value));
    put_meta(batch, indexed_for_key, encode_number(lowest.value));
    put_meta(batch, indexed_from_key, encode_number(std::min(indexed_from(store), lowest).value));
    if (meta_number(store, pruned_key).value_or(0) > lowest.value)
        put_meta(batch, pruned_key, encode_number(lowest.value));
}

// Checks blocks from the highest down, each against the one above it.

namespace {

using env::Column;
using keys::BlockPart;

struct Decoded {
    HeaderRecord header;
    std::vector<TransactionPtr> body;
};

/// Null: the parts do not match, or have another encoding than this program's.
std::optional<Decoded> decode(const BlockRecords& records) {
    const auto header = decode_header_record(records.header);
    const auto body = decode_body(records.body);
    const auto receipts = decode_receipts(records.receipts);
    if (!header || !body || !receipts) return std::nullopt;
    const bool is_sound = chain::header_hash(header->header) == header->hash &&
                          chain::transactions_root(*body) == header->header.transactions_root &&
                          chain::has_receipts(header->header, *body, *receipts) &&
                          encode_header_record(header->hash, header->header) == records.header &&
                          encode_body(*body) == records.body &&
                          encode_receipts(*receipts) == records.receipts;
    return is_sound ? std::optional(Decoded{*header, *body}) : std::nullopt;
}

bool are_signed_by_senders(const std::vector<TransactionPtr>& body) {
    std::vector<crypto::SignedDigest> signatures;
    signatures.reserve(body.size());
    for (const TransactionPtr& item : body)
        signatures.push_back({chain::signing_hash(item->transaction), item->transaction.signature});
    const auto signers = crypto::recover_addresses(signatures);
    for (size_t i = 0; i < body.size(); ++i)
        if (signers[i] != body[i]->sender) return false;
    return true;
}

/// The hash of the block right below the lowest one.
std::optional<Hash32> hash_below(const LedgerView& reader) {
    const Height lowest = reader.lowest_block();
    if (const auto above = reader.header(lowest)) return above->parent_hash;
    return reader.block_hash(lowest.previous());  // a snapshot's block, with none after it
}

}  // namespace

Result<EarlierBlocks> check_earlier_blocks(const LedgerView& reader,
                                           const std::map<Height, BlockRecords>& blocks) {
    const auto wrong = [](Height height, std::string_view what) {
        return fail(errc::bad_earlier_blocks, fmt::format("block {} {}", height, what));
    };
    const Height lowest = reader.lowest_block();
    const Height first = reader.first();
    if (blocks.empty() || blocks.begin()->first < first || blocks.rbegin()->first.next() != lowest)
        return wrong(lowest, "is not the one that follows");
    auto expected = hash_below(reader);
    EarlierBlocks result{.from = blocks.begin()->first, .upto = lowest.previous(), .records = {}};
    env::Batch& batch = result.records;
    Height height = lowest;
    for (auto place = blocks.rbegin(); place != blocks.rend(); ++place) {
        const BlockRecords& records = place->second;
        height = height.previous();
        const auto block = decode(records);
        if (!block) return wrong(height, "does not hash to what its header says");
        if (place->first != height || block->header.header.number != height ||
            block->header.hash != expected)
            return wrong(height, "is not the one that the next names");
        if (!are_signed_by_senders(block->body)) return wrong(height, "has a wrong sender");
        expected = block->header.header.parent_hash;
        std::ranges::move(index_of(height, records), std::back_inserter(batch));
        batch.push_back({Column::blocks, keys::block_part(BlockPart::body, height), records.body});
        batch.push_back(
            {Column::blocks, keys::block_part(BlockPart::receipts, height), records.receipts});
        if (!reader.view().get(Column::certificates, keys::of_height(height)))
            batch.push_back({Column::certificates, keys::of_height(height), Bytes()});
    }
    if (result.from == first.next()) {  // the founding block keeps its header, and has no body
        result.from = first;
        batch.push_back(
            {Column::blocks, keys::block_part(BlockPart::body, first), encode_body({})});
        batch.push_back(
            {Column::blocks, keys::block_part(BlockPart::receipts, first), encode_receipts({})});
    }
    return result;
}

bool put_earlier_blocks(env::StateStore& store, EarlierBlocks blocks) {
    if (reader_at_head(store).lowest_block() != blocks.upto.next()) return false;
    set_lowest_block(store, blocks.from, blocks.records);
    store.write(std::move(blocks.records));
    return true;
}

}  // namespace holdfast::ledger
