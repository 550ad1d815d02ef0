// The tries of the state at the head: that of the accounts, and those of the contracts' storage.
// Turns the changes of a block into writes that keep them and the flat columns consistent.
#pragma once

#include <memory>

#include "base/workers.h"
#include "env/state_store.h"
#include "ledger/state/journaled_state.h"

namespace holdfast::ledger {

class TrieCache;
class UndoRecorder;

class StateTries {
  public:
    struct Committed {
        Hash32 root;
        std::vector<std::pair<Address, Hash32>> storage_roots;  ///< those that changed
    };

    /// All tries share `cache_bytes` of memory. `seed` must be unpredictable, see SeededHasher.
    StateTries(const env::StateView& store, uint64_t seed, size_t cache_bytes = 16 << 20);
    ~StateTries();

    /// Appends the writes that turn the stored state into `state`, and passes what they overwrite
    /// to `undo` (unless null). The batch must be written before the next call. Workers read the
    /// store; the results do not depend on them.
    Committed commit(const JournaledState& state, UndoRecorder* undo, env::Batch& batch,
                     Workers& workers = no_workers());
    /// Forgets all nodes: other code has changed the store, whose state now has this root.
    void reset(const Hash32& root);

  private:
    const env::StateView& store_;
    Hash32 root_;
    std::unique_ptr<TrieCache> tries_;
};

}  // namespace holdfast::ledger
