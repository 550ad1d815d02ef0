// The result of an executed transaction.
#pragma once

#include <vector>

#include "chain/block.h"

namespace holdfast::chain {

inline constexpr size_t log_topics_max = 4;  ///< LOG4 [YP §App. H]

struct Log {
    Address address;
    std::vector<Hash32> topics;
    Bytes data;
    bool operator==(const Log&) const = default;
};

struct Receipt {
    TxType type = TxType::legacy;
    bool success = false;
    uint64_t cumulative_gas_used = 0;
    Bloom logs_bloom;
    std::vector<Log> logs;
    bool operator==(const Receipt&) const = default;
};

Bytes encode_receipt(const Receipt& receipt);  ///< [EIP-2718]
std::vector<Bytes> encoded_receipts(const std::vector<Receipt>& receipts);
Result<Receipt> decode_receipt(ByteView bytes);
/// [YP §4.4.3]
Bloom bloom_of(const std::vector<Log>& logs);
/// Computes the blooms of receipts that have none yet, and returns their union.
Bloom set_blooms(std::span<Receipt> receipts);
void add_to(Bloom& bloom, const Bloom& more);

/// Roots of the tries that map RLP(index) to the encoded item. [YP §4.4.2]
Hash32 transactions_root(
    const std::vector<std::shared_ptr<const RecoveredTransaction>>& transactions);
Hash32 receipts_root(const std::vector<Receipt>& receipts);
Hash32 ordered_root(const std::vector<Bytes>& items);

}  // namespace holdfast::chain
