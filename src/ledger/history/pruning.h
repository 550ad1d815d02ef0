// Deletes old blocks.
#pragma once

#include "base/number.h"
#include "env/state_store.h"

namespace holdfast::ledger {

/// For which deleted blocks the entries that find transactions by hash stay.
enum class TxIndexPolicy : uint8_t { of_archived, stay };

/// Erases bodies, receipts, checkpoints and places of transactions below `keep_from`. Places in
/// archived blocks stay, so that transactions can be found there. Safe to interrupt.
void prune_bodies(env::StateStore& store, Height keep_from,
                  TxIndexPolicy places = TxIndexPolicy::of_archived);

/// How far to prune at once, on the way to `keep_from`: a fraction of a second of work.
Height pruning_step(const env::StateView& store, Height keep_from);

/// Adds the record that the store now begins at `lowest`. `batch` has the blocks from there on.
void set_lowest_block(const env::StateView& store, Height lowest, env::Batch& batch);

}  // namespace holdfast::ledger
