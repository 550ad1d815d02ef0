// What is in memory of the contracts' storage: the slots that were used last, and the upper part of
// the tries that changed last. Both are as in the store.
#pragma once

#include "chain/trie.h"
#include "env/state_store.h"
#include "ledger/state/account_cache.h"

namespace holdfast::ledger {

class StorageCache {
  public:
    /// `seed` must be unpredictable, see AccountCache.
    StorageCache(const env::StateView& store, size_t bytes_max, uint64_t seed);

    /// Null if the slot is not cached; valid until the next call. Both keys are hashed.
    const U256* find(const Hash32& account_key, const Hash32& slot_key);
    void put(const Hash32& account_key, const Hash32& slot_key, const U256& value);
    /// Updates an account's trie. The store must get the changed nodes before the next update.
    chain::TrieUpdate update(const Hash32& account_key, const chain::TrieChanges& changes);
    void clear();

  private:
    using Place = std::pair<Hash32, Hash32>;
    struct PlaceHasher {
        KeyHasher of_key;
        size_t operator()(const Place& place) const noexcept {
            return KeyHasher{of_key(place.first)}(place.second);
        }
    };

    const env::StateView& store_;
    size_t trie_bytes_max_;  ///< of each
    GenerationCache<Place, U256, PlaceHasher> slots_;
    GenerationCache<Hash32, std::unique_ptr<chain::Trie>, KeyHasher> tries_;
};

/// The record of a trie node; null if there is none.
Buffer stored_node(const env::StateView& store, env::Column column, ByteView key);

}  // namespace holdfast::ledger
