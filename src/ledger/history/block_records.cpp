// The records of one block, both ways.
#include "ledger/history/block_records.h"

#include "base/codec.h"
#include "crypto/batch.h"
#include "crypto/hash.h"
#include "env/limits.h"
#include "ledger/contracts/contract.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

constexpr size_t topics_max = 4;
/// Only gas limits the logs that are written, so only the end of the record limits those that are
/// read. The same holds for the transactions of an imported chain. The reader allocates nothing for
/// bytes that are not there.
constexpr size_t until_record_ends = UINT32_MAX;

static_assert(contract_gas::log_byte >= log_byte_gas_min);
static_assert(block_records_bytes_max <= env::stored_bytes_max);

void put_block_part(env::Batch& batch, keys::BlockPart part, Height height, Bytes value) {
    batch.push_back({env::Column::blocks, keys::block_part(part, height), std::move(value)});
}

}  // namespace

env::Batch index_of(Height height, const BlockRecords& records) {
    const ByteView header = records.header;
    env::Batch batch{
        {env::Column::blocks, keys::block_part(keys::BlockPart::header, height), records.header},
        {env::Column::hashes, to_bytes(header.first(Hash32::size_bytes)),
         encode_number(height.value)}};
    uint32_t index = 0;
    for (const Hash32& hash : body_hashes(records.body))
        batch.push_back({env::Column::hashes, to_bytes(hash.view()),
                         encode_place({.height = height, .index = index++})});
    return batch;
}

void put_contents(env::Batch& batch, const chain::Block& block,
                  const std::vector<chain::Receipt>& receipts) {
    const Height height = block.header.number;
    put_block_part(batch, keys::BlockPart::body, height, encode_body(block.transactions));
    put_block_part(batch, keys::BlockPart::receipts, height, encode_receipts(receipts));
    for (uint32_t index = 0; index < block.transactions.size(); ++index)
        batch.push_back({env::Column::hashes, to_bytes(block.transactions[index]->hash.view()),
                         encode_place({.height = height, .index = index})});
}

void put_revert_data(env::Batch& batch, Height height, const RevertData& all) {
    if (all.empty()) return;
    ByteWriter out;
    for (const auto& [hash, data] : all) {
        out.fixed(hash);
        out.bytes(data);
    }
    put_block_part(batch, keys::BlockPart::reverts, height, out.take());
}

RevertData decode_revert_data(ByteView record) {
    RevertData all;
    for (ByteReader in(record); in.left() > 0;) {
        const auto hash = in.fixed<Hash32>();
        Bytes data = in.bytes_copy(revert_data_bytes_max);
        if (in.failed()) break;
        all.emplace(hash, std::move(data));
    }
    return all;
}

void put_header(env::Batch& batch, const chain::Block& block, ByteView checkpoint) {
    const Height height = block.header.number;
    put_block_part(batch, keys::BlockPart::header, height,
                   encode_header_record(block.hash, block.header));
    put_block_part(batch, keys::BlockPart::checkpoint, height, to_bytes(checkpoint));
    batch.push_back(
        {env::Column::hashes, to_bytes(block.hash.view()), encode_number(height.value)});
    put_meta(batch, keys::head, encode_head({height, block.hash}));
}

void put_block(env::Batch& batch, const chain::Block& block,
               const std::vector<chain::Receipt>& receipts, ByteView checkpoint) {
    put_contents(batch, block, receipts);
    put_header(batch, block, checkpoint);
}

Bytes encode_header_record(const Hash32& hash, const chain::Header& header) {
    Bytes record = to_bytes(hash.view());
    append(record, chain::encode_header(header));
    return record;
}

std::optional<HeaderRecord> decode_header_record(ByteView record) {
    if (record.size() < Hash32::size_bytes) return std::nullopt;
    auto header =
        chain::decode_header(record.subspan(Hash32::size_bytes), chain::imported_extra_bytes_max);
    if (!header) return std::nullopt;
    return HeaderRecord{*Hash32::from(record.first(Hash32::size_bytes)), std::move(*header)};
}

Bytes encode_body(const std::vector<std::shared_ptr<const chain::RecoveredTransaction>>& body) {
    size_t size = 4;
    for (const auto& item : body) size += Address::size_bytes + 4 + item->raw.size();
    ByteWriter out(size);
    out.count(body.size());
    for (const auto& item : body) {
        out.fixed(item->sender);
        out.bytes(item->raw);
    }
    return out.take();
}

std::optional<std::vector<std::shared_ptr<const chain::RecoveredTransaction>>> decode_body(
    ByteView record) {
    ByteReader in(record);
    std::vector<std::shared_ptr<const chain::RecoveredTransaction>> body;
    const size_t count = in.count(chain::payload_transactions_max);
    for (size_t i = 0; i < count && !in.failed(); ++i) {
        auto item = std::make_shared<chain::RecoveredTransaction>();
        item->sender = in.fixed<Address>();
        item->raw = in.bytes_copy(until_record_ends);
        auto transaction = chain::decode_transaction(item->raw, until_record_ends);
        if (!transaction) return std::nullopt;
        item->transaction = std::move(*transaction);
        item->hash = crypto::keccak256(item->raw);
        body.push_back(std::move(item));
    }
    if (!in.finish()) return std::nullopt;
    return body;
}

std::optional<std::vector<ByteView>> body_transactions(ByteView record) {
    ByteReader in(record);
    std::vector<ByteView> transactions;
    const size_t count = in.count(chain::payload_transactions_max);
    for (size_t i = 0; i < count && !in.failed(); ++i) {
        in.raw(Address::size_bytes);
        transactions.push_back(in.bytes(until_record_ends));
    }
    if (!in.finish()) return std::nullopt;
    return transactions;
}

std::vector<Hash32> body_hashes(ByteView record) {
    const auto transactions = body_transactions(record).value_or(std::vector<ByteView>{});
    std::vector<Hash32> hashes(transactions.size());
    crypto::keccak256_each(transactions, hashes);
    return hashes;
}

void fields(auto& codec, Like<chain::Receipt> auto& it) {
    codec.one_of(it.type, chain::TxType{}, chain::TxType(UINT8_MAX));
    codec(it.success, it.cumulative_gas_used);
    codec.list(it.logs, until_record_ends, [&](auto& log) {
        codec(log.address);
        codec.list(log.topics, topics_max);
        codec.bytes(log.data, until_record_ends);
    });
}

Bytes encode_receipts(const std::vector<chain::Receipt>& receipts) {
    size_t size = 4;
    for (const chain::Receipt& receipt : receipts) {
        size += receipt_overhead_bytes;
        for (const chain::Log& log : receipt.logs)
            size += 28 + log.topics.size() * Hash32::size_bytes + log.data.size();
    }
    ByteWriter out(size);
    out.list(receipts, 0, [&](const chain::Receipt& receipt) { fields(out, receipt); });
    return out.take();
}

std::optional<std::vector<chain::Receipt>> decode_receipts(ByteView record) {
    ByteReader in(record);
    std::vector<chain::Receipt> receipts;
    in.list(receipts, chain::payload_transactions_max,
            [&](chain::Receipt& receipt) { fields(in, receipt); });
    if (!in.finish()) return std::nullopt;
    chain::set_blooms(receipts);
    return receipts;
}

Bytes encode_place(const TxLocation& place) {
    ByteWriter out(12);
    out.ordinal(place.height);
    out.u32(place.index);
    return out.take();
}

std::optional<TxLocation> decode_place(ByteView record) {
    ByteReader in(record);
    const TxLocation place{.height = in.ordinal<Height>(), .index = in.u32()};
    if (!in.finish()) return std::nullopt;
    return place;
}

Bytes encode_head(const Head& head) {
    ByteWriter out(40);
    out.ordinal(head.height);
    out.fixed(head.hash);
    return out.take();
}

std::optional<Head> decode_head(ByteView record) {
    ByteReader in(record);
    const Head head{.height = in.ordinal<Height>(), .hash = in.fixed<Hash32>()};
    if (!in.finish()) return std::nullopt;
    return head;
}

void erase_column(env::StateStore& store, env::Column column) {
    constexpr size_t longest_key_bytes = 128;
    store.erase_range(column, {}, Bytes(longest_key_bytes, 0xff));
}

}  // namespace holdfast::ledger
