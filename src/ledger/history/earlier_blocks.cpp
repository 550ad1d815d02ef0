// Checks blocks from the highest down, each against the one above it.
#include "ledger/history/earlier_blocks.h"

#include "chain/hidden_logs.h"
#include "crypto/batch.h"
#include "ledger/history/pruning.h"
#include "ledger/ledger.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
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
    if (blocks.empty() || lowest == Height{} || blocks.rbegin()->first.next() != lowest)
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
    if (result.from == Height(1)) {  // genesis keeps its header, and has no transactions
        result.from = Height{};
        batch.push_back(
            {Column::blocks, keys::block_part(BlockPart::body, Height{}), encode_body({})});
        batch.push_back(
            {Column::blocks, keys::block_part(BlockPart::receipts, Height{}), encode_receipts({})});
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
