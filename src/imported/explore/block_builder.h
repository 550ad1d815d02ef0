// Builds a possible next block on any block that is there. It is executed, but not stored.
#pragma once

#include "ethereum/block.h"
#include "ethereum/forks.h"
#include "ledger/ledger_view.h"

namespace holdfast::imported {

namespace errc {
inline constexpr Errc block_refused{"explore.block_refused"};  ///< it would break a rule
}  // namespace errc

/// What the proposer of a block decides.
struct PayloadAttributes {
    Hash32 parent;
    uint64_t timestamp = 0;
    Hash32 prev_randao;
    Address fee_recipient;
    std::optional<std::vector<ethereum::Withdrawal>> withdrawals;
    std::optional<Hash32> parent_beacon_block_root;
    std::vector<Bytes> transactions;  ///< all of them, in this order
    Bytes extra_data;
};

struct BuiltBlock {
    ethereum::Block block;
    std::vector<Bytes> requests;  ///< to the validators, each with its kind in front [EIP-7685]
    U256 value;                   ///< fees that the block's beneficiary gets
};

/// Errors: errc::block_refused, ledger::errc::unknown_height.
Result<BuiltBlock> build_block(const ledger::LedgerView& reader, const ethereum::Forks& forks,
                               PayloadAttributes attributes);

}  // namespace holdfast::imported
