// The result of an executed transaction.
#pragma once

#include <vector>

#include "base/workers.h"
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
std::vector<Bytes> encoded_receipts(const std::vector<Receipt>& receipts,
                                    Workers& workers = no_workers());
Result<Receipt> decode_receipt(ByteView bytes);

/// The three bits of 2048 that an address or a topic sets in a bloom. [YP §4.4.3]
using BloomBits = std::array<uint16_t, 3>;
BloomBits bloom_bits(ByteView item);
void set_bits(Bloom& bloom, const BloomBits& bits);
bool has_bits(const Bloom& bloom, const BloomBits& bits);
Bloom bloom_of(const std::vector<Log>& logs);
/// Computes the blooms of receipts that have none yet, and returns their union.
Bloom set_blooms(std::span<Receipt> receipts, Workers& workers = no_workers());
void add_to(Bloom& bloom, const Bloom& more);

/// Roots of the tries that map RLP(index) to the encoded item. [YP §4.4.2]
Hash32 transactions_root(
    const std::vector<std::shared_ptr<const RecoveredTransaction>>& transactions,
    Workers& workers = no_workers());
Hash32 receipts_root(const std::vector<Receipt>& receipts, Workers& workers = no_workers());
Hash32 ordered_root(const std::vector<Bytes>& items, Workers& workers = no_workers());

}  // namespace holdfast::chain
