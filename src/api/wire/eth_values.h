// Blocks, transactions, receipts and logs in Ethereum's JSON, with exactly the fields of the
// execution-apis specification.
#pragma once

#include <memory>

#include "api/wire/json.h"
#include "ledger/ledger.h"

namespace holdfast::api {

// An executed transaction, by its block and its index there.

using BlockPtr = std::shared_ptr<const ledger::Executed>;

struct IncludedTransaction {
    BlockPtr block;
    size_t index = 0;
};

enum class Transactions : uint8_t { hashes, whole, none };
/// `left_out` writes null instead, for clients that do not need them.
enum class Logs : uint8_t { whole, left_out };

/// In headers of Holdfast, and of Ethereum since Prague. Earlier ones had only the first of these.
inline constexpr size_t header_fields_all = 21;
/// The header's fields and `hash`, as in newHeads.
void write_header_fields(JsonOut& out, const chain::Header& header, const Hash32& hash,
                         Logs logs = Logs::whole, size_t fields = header_fields_all);
void write_block(JsonOut& out, const chain::Block& block, Transactions transactions);
/// The same inside an object that has more fields.
void write_block_fields(JsonOut& out, const chain::Block& block, Transactions transactions,
                        Logs logs = Logs::whole, size_t header_fields = header_fields_all);
/// Pending if `block` is null.
void write_transaction(JsonOut& out, const chain::RecoveredTransaction& transaction,
                       const chain::Block* block, size_t index);
/// Fields that only receipts of Ethereum have.
struct ReceiptExtras {
    std::optional<Hash32> root;  ///< of the state after it, instead of its success [EIP-658]
    U256 blob_gas_price = 1;
};
/// `log_index`: of the receipt's first log within the block. Fields as for a block.
void write_receipt_fields(JsonOut& out, const ledger::Executed& executed, size_t index,
                          size_t log_index, Logs logs = Logs::whole,
                          const ReceiptExtras& rest = {});
void write_receipt(JsonOut& out, const ledger::Executed& executed, size_t index, size_t log_index,
                   Logs logs = Logs::whole, const ReceiptExtras& rest = {});
void write_log(JsonOut& out, const chain::Log& log, const chain::Block& block,
               size_t transaction_index, size_t log_index, bool removed = false);

/// As the field "accessList".
void write_access_list(JsonOut& out, const std::vector<chain::AccessListEntry>& list);

std::string block_json(const chain::Block& block, Transactions transactions);
std::string transaction_json(const IncludedTransaction& placed);
std::string receipt_json(const IncludedTransaction& placed);
std::string receipts_json(const ledger::Executed& executed);
/// Index of the first log of receipt `index` within its block.
size_t logs_before(const ledger::Executed& executed, size_t index);

/// The length of the block's RLP, what eth_getBlock calls `size`.
size_t block_size_bytes(const chain::Block& block, size_t header_fields = header_fields_all);
/// Header, transactions, no ommers, no withdrawals. [YP §4.4.3, EIP-4895]
Bytes encode_block(const chain::Block& block);

}  // namespace holdfast::api
