// Blocks and receipts of Ethereum as RLP, each in the form of its fork.
#pragma once

#include <optional>
#include <vector>

#include "chain/block.h"
#include "chain/receipt.h"

namespace holdfast::ethereum {

/// The largest accepted block, and the most ommers and withdrawals in one.
inline constexpr size_t block_bytes_max = 64 * 1024 * 1024;
inline constexpr size_t ommers_max = 2;
inline constexpr size_t withdrawals_max = 1'024;

struct Withdrawal {
    uint64_t index = 0, validator = 0;
    Address address;
    uint64_t gwei = 0;
    bool operator==(const Withdrawal&) const = default;
};

/// What a block has in addition to its header and its transactions.
struct BlockExtras {
    size_t header_fields = 0;   ///< 15 at first, 21 since Prague
    std::vector<Bytes> ommers;  ///< headers in RLP
    std::optional<std::vector<Withdrawal>> withdrawals;
    /// The state after each transaction, which receipts contained before Byzantium. [EIP-658]
    std::vector<Hash32> roots;
    bool operator==(const BlockExtras&) const = default;
};

/// A block of Ethereum as RLP. Its header is read into ours: fields that its fork did not have are
/// zero. What ours have no place for is kept apart. [YP §4.4, EIP-4895]
struct Block {
    chain::Header header;
    Hash32 hash;  ///< `decode_block` sets that of the whole header: see `block_hash` in seals.h
    std::vector<Bytes> transactions;  ///< each as it is signed [EIP-2718]
    BlockExtras rest;
};

/// Errors: chain::errc::rlp_*, errc::unsupported.
Result<Block> decode_block(ByteView rlp);
Bytes encode_block(const Block& block);

struct DecodedHeader {
    chain::Header header;
    size_t fields = 0;
};
Result<DecodedHeader> decode_header(ByteView rlp);
/// Only its first `fields` fields.
Bytes encode_header(const chain::Header& header, size_t fields);
Hash32 header_hash(const chain::Header& header, size_t fields);
/// The number of fields that a header has in a revision.
size_t header_fields(chain::Revision revision);

Hash32 ommers_hash(const std::vector<Bytes>& ommers);
Hash32 withdrawals_root(const std::vector<Withdrawal>& withdrawals);

/// As it is stored next to the block.
Bytes encode_rest(const BlockExtras& rest);
std::optional<BlockExtras> decode_rest(ByteView bytes);

/// The length of the list that starts like this; nine bytes of it are enough. Null: it is no list.
std::optional<size_t> list_bytes(ByteView beginning);

// Receipts in the form of their fork: before Byzantium, each had a state root. [EIP-658]

/// With `root`, the state after the transaction, instead of its success, if given.
Bytes encode_receipt(const chain::Receipt& receipt, const Hash32* root);
/// `roots`: the state after each transaction, or nothing.
Hash32 receipts_root(const std::vector<chain::Receipt>& receipts, const std::vector<Hash32>& roots);

}  // namespace holdfast::ethereum
