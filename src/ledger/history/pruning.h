// Deletes old blocks from a store, and puts them back.
#pragma once

#include <map>

#include "base/number.h"
#include "env/state_store.h"
#include "ledger/history/block_records.h"

namespace holdfast::ledger {

// Deletes old blocks.

/// Erases bodies, receipts and unmined checkpoints below `keep_from`. The index of hashes stays: it
/// finds archived transactions, and shows that an old payment was made. Safe to interrupt.
void prune_bodies(env::StateStore& store, Height keep_from);

/// The deleted block that had this transaction, if any.
std::optional<Height> pruned_block_of(const env::StateView& store, const Hash32& transaction);
/// The index has all transactions from this block on. It is above 0 after a snapshot, or if an
/// earlier release has pruned the store.
Height indexed_from(const env::StateView& store);

/// How far to prune at once, on the way to `keep_from`: a fraction of a second of work.
Height pruning_step(const env::StateView& store, Height keep_from);

/// Overwrites the checkpoints below `keep_from` with `shorter`, a limited number in each call.
/// Returns whether more are left. An empty checkpoint stays, because it begins an epoch. Only for
/// the thread that also erases blocks.
bool replace_checkpoints(env::StateStore& store, Height keep_from, ByteView shorter);

/// Adds the record that the store now begins at `lowest`. `batch` has the blocks from there on.
void set_lowest_block(const env::StateView& store, Height lowest, env::Batch& batch);

namespace errc {
inline constexpr Errc bad_earlier_blocks{"ledger.bad_earlier_blocks"};  ///< not this ledger's
}  // namespace errc

/// Puts blocks below the lowest one back into a store: from a backup, the archive or peers. Their
/// source needs no trust, because the block above has their hash.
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
