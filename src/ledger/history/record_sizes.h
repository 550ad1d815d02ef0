// How large the records of one block (block_records.h) can be. Code that sends, copies or archives
// them checks its own limits against these.
#pragma once

#include "chain/block.h"
#include "chain/block_gas.h"

namespace holdfast::ledger {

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
