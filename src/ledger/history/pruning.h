// Deletes old blocks.
#pragma once

#include "base/number.h"
#include "env/state_store.h"

namespace holdfast::ledger {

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

/// Adds the record that the store now begins at `lowest`. `batch` has the blocks from there on.
void set_lowest_block(const env::StateView& store, Height lowest, env::Batch& batch);

}  // namespace holdfast::ledger
