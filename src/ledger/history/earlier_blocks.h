// Puts blocks below the lowest one back into a store: from a backup, the archive or peers. Their
// source needs no trust, because the block above has their hash.
#pragma once

#include <map>

#include "ledger/history/block_records.h"

namespace holdfast::ledger {

namespace errc {
inline constexpr Errc bad_earlier_blocks{"ledger.bad_earlier_blocks"};  ///< not this ledger's
}  // namespace errc

struct EarlierBlocks {
    Height from, upto;
    env::Batch records;
};
/// Checks that `blocks` are consecutive and end where the store begins, and returns all records
/// that the ledger keeps of them. Errors: errc::bad_earlier_blocks.
Result<EarlierBlocks> check_earlier_blocks(const LedgerView& reader,
                                           const std::map<Height, BlockRecords>& blocks);
/// Only for the thread that also erases blocks. False: the store now begins at another block, and
/// nothing was written.
bool put_earlier_blocks(env::StateStore& store, EarlierBlocks blocks);

}  // namespace holdfast::ledger
