// Keeps the newest writes in memory, and passes those of many blocks to the store below at once.
//
// Optimization: the next blocks overwrite most of what a block writes: the head, the upper nodes of
// the trie, busy accounts. The store below sees only the last version, and one large batch costs it
// less than many small ones. If a crash loses the end, the node executes it again from the journal,
// as after a power failure: the loss is always a whole number of batches.
#pragma once

#include <memory>

#include "env/state_store.h"

namespace holdfast::storage {

/// Passes writes on when they have `bytes_max` of keys and values. As many again may be in flight;
/// then a write waits.
std::unique_ptr<env::StateStore> buffer_store(std::unique_ptr<env::StateStore> below,
                                              size_t bytes_max);

/// Remembers the last small reads from a view that never changes.
///
/// Optimization: with each block, a node reads the same few settings and slots, most of which do
/// not exist. RocksDB needs some microseconds to find that out, since it asks each table.
std::shared_ptr<const env::StateView> remember_reads(std::shared_ptr<const env::StateView> view);

}  // namespace holdfast::storage
