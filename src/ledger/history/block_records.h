// Blocks as they are stored: compact, and cheap to read. Each raw transaction has its sender next
// to it, so that reading never recovers a signature. Blooms are left out, because the logs
// determine them.
#pragma once

#include "chain/block.h"
#include "chain/receipt.h"
#include "ledger/ledger_view.h"
#include "ledger/state/meta.h"

namespace holdfast::ledger {

struct HeaderRecord {
    Hash32 hash;
    chain::Header header;
};
struct Head {
    Height height;
    Hash32 hash;
};

/// The parts that are the same on every node. Checkpoints and certificates differ between nodes.
struct BlockRecords {
    Bytes header, body, receipts;
};
/// The entries that find the block and its transactions by their hashes, as if it had been executed
/// here.
env::Batch index_of(Height height, const BlockRecords& records);
/// Adds the records that do not need the block's hash: body, receipts, index of transactions.
void put_contents(env::Batch& batch, const chain::Block& block,
                  const std::vector<chain::Receipt>& receipts);
/// Writes nothing if there is none.
void put_revert_data(env::Batch& batch, Height height, const RevertData& all);
RevertData decode_revert_data(ByteView record);
/// Adds the other records of the block, and makes it the head.
void put_header(env::Batch& batch, const chain::Block& block, ByteView checkpoint);
/// Does both.
void put_block(env::Batch& batch, const chain::Block& block,
               const std::vector<chain::Receipt>& receipts, ByteView checkpoint);

Bytes encode_header_record(const Hash32& hash, const chain::Header& header);
Bytes encode_body(const std::vector<std::shared_ptr<const chain::RecoveredTransaction>>& body);
Bytes encode_receipts(const std::vector<chain::Receipt>& receipts);
Bytes encode_place(const TxLocation& place);
Bytes encode_head(const Head& head);

/// Null: the bytes are not in the encoders' form.
std::optional<HeaderRecord> decode_header_record(ByteView record);
std::optional<std::vector<std::shared_ptr<const chain::RecoveredTransaction>>> decode_body(
    ByteView record);
/// Only the transactions as they were signed: what a peer needs.
std::optional<std::vector<ByteView>> body_transactions(ByteView record);
/// Only the hashes of the transactions: what pruning needs. None if the record is malformed.
std::vector<Hash32> body_hashes(ByteView record);
std::optional<std::vector<chain::Receipt>> decode_receipts(ByteView record);
std::optional<TxLocation> decode_place(ByteView record);
std::optional<Head> decode_head(ByteView record);

/// Erases all keys of the column.
void erase_column(env::StateStore& store, env::Column column);

// How large the records of one block can be. Code that sends, copies or archives
// them checks its own limits against these.

inline constexpr size_t body_record_bytes_max =
    chain::payload_bytes_max + chain::payload_transactions_max * Address::size_bytes;

/// Of a receipt without its logs.
inline constexpr size_t receipt_overhead_bytes = 14;
/// Data is the cheapest part of a log. [YP §G]
inline constexpr uint64_t log_byte_gas_min = 8;
/// Up to a fifth of the gas is refunded, and the block can use it again. [EIP-3529]
inline constexpr uint64_t spent_gas_max = chain::block_gas_max / 4 * 5;
inline constexpr size_t receipts_record_bytes_max =
    sizeof(uint32_t) + chain::payload_transactions_max * receipt_overhead_bytes +
    spent_gas_max / log_byte_gas_min;

/// All three records, each with its length.
inline constexpr size_t block_records_bytes_max = 3 * sizeof(uint32_t) + Hash32::size_bytes +
                                                  chain::header_bytes_max + body_record_bytes_max +
                                                  receipts_record_bytes_max;

}  // namespace holdfast::ledger
