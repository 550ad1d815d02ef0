// The rules of Ethereum's blocks: its hard forks, and the work that a block needs before the merge.
#pragma once

#include <array>
#include <vector>

#include "chain/block.h"
#include "chain/revision.h"
#include "ethereum/dialect.h"

namespace holdfast::ethereum {

/// How many blobs a block may have, and how fast their price changes. [EIP-4844, EIP-7840]
struct BlobRules {
    uint64_t target = 0, max = 0;
    uint64_t fee_fraction = 0;
    bool operator==(const BlobRules&) const = default;
};
inline constexpr uint64_t gas_per_blob = 131'072;

struct Fork {
    uint64_t since = 0;  ///< a block's number or, after the merge, its time
    chain::Revision revision = chain::Revision::frontier;
    BlobRules blobs;  ///< none before Cancun
    bool operator==(const Fork&) const = default;
};

/// Ethereum's hard forks in one chain: by block number up to the merge, by time after it.
struct Forks {
    uint64_t chain_id = 0;
    std::vector<Fork> by_number, by_time;  ///< ascending
    /// The numbers of all forks by number, with those that only change the difficulty: the fork id
    /// covers them all. [EIP-2124]
    std::vector<uint64_t> numbers;
    std::optional<uint64_t> dao_fork;  ///< which moved money against the rules
    Address deposit_contract;
    Dialect dialect = {};

    /// The rules for this block. After the merge, blocks have no difficulty. Block 0 may have one
    /// even if the chain begins after the merge.
    [[nodiscard]] Fork at(const chain::Header& header) const;
    /// That of the block's stage, unless the chain has left Clique by the merge.
    [[nodiscard]] Engine engine_at(const chain::Header& header) const;
    /// The block's time in seconds, rounded up.
    [[nodiscard]] uint64_t seconds_of(const chain::Header& header) const;
    /// The fork id, from block 0 and the forks between it and a block. [EIP-2124, EIP-6122]
    [[nodiscard]] std::array<uint8_t, 4> id(const Hash32& genesis, uint64_t genesis_time,
                                            const chain::Header& at) const;
    bool operator==(const Forks&) const = default;
};

Bytes encode_forks(const Forks& forks);
std::optional<Forks> decode_forks(ByteView bytes);

/// The price of a unit of blob gas. [EIP-4844]
U256 blob_base_fee(uint64_t excess_blob_gas, const BlobRules& rules);
/// The value that the block after `parent` must have. [EIP-4844, EIP-7918]
uint64_t next_excess_blob_gas(const chain::Header& parent, const Fork& fork);
/// The base fee of the block after `parent`, whose rules were `before`. [EIP-1559]
U256 next_base_fee(const chain::Header& parent, const Fork& before);

// How much work a block needs before the merge. It follows from the block before it. [YP §4.4.4]

/// Since block `since`, the difficulty bomb counts from `blocks` later. [EIP-649]
struct BombDelay {
    uint64_t since = 0, blocks = 0;
};

struct WorkRules {
    std::vector<BombDelay> delays;        ///< in the order of their forks
    std::optional<U256> same_difficulty;  ///< of all blocks, in some private networks
};

/// The difficulty of the block after `parent`, at this time and by the rules of its revision.
U256 next_difficulty(const chain::Header& parent, uint64_t timestamp, chain::Revision revision,
                     const WorkRules& rules);

}  // namespace holdfast::ethereum
