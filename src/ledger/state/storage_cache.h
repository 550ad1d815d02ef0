// What is in memory of the contracts' storage: the slots that were used last, and the upper part of
// the tries that changed last. Both are as in the store.
#pragma once

#include <list>
#include <unordered_map>

#include "chain/trie/trie.h"
#include "env/state_store.h"
#include "ledger/state/account_cache.h"

namespace holdfast::ledger {

class StorageCache {
  public:
    /// `seed` must be unpredictable, see AccountCache.
    StorageCache(const env::StateView& store, size_t bytes_max, uint64_t seed);

    /// Null if the slot is not cached; valid until the next call. Both keys are hashed.
    const U256* find(const Hash32& account_key, const Hash32& slot_key);
    /// True only if a trie in memory shows that the slot is zero.
    [[nodiscard]] bool is_surely_zero(const Hash32& account_key, const Hash32& slot_key) const;
    void put(const Hash32& account_key, const Hash32& slot_key, const U256& value);
    /// Updates an account's trie. The store must get the changed nodes before the next update.
    chain::TrieUpdate update(const Hash32& account_key, const chain::TrieChanges& changes);
    void clear();

  private:
    using CacheKey = std::pair<Hash32, Hash32>;
    struct CacheKeyHasher {
        KeyHasher of_key;
        size_t operator()(const CacheKey& place) const noexcept {
            return KeyHasher{of_key(place.first)}(place.second);
        }
    };
    struct CachedTrie {
        Hash32 account_key;
        std::unique_ptr<chain::Trie> trie;
        size_t bytes = 0;
    };

    [[nodiscard]] chain::TrieSource source_of(const Hash32& account_key) const;

    const env::StateView& store_;
    bool is_forked_;  ///< then the column of slots also has some that are in no trie here
    GenerationCache<CacheKey, U256, CacheKeyHasher> slots_;
    std::list<CachedTrie> tries_;  ///< most recently changed first
    std::unordered_map<Hash32, std::list<CachedTrie>::iterator, KeyHasher> trie_of_;
    size_t tries_bytes_ = 0, tries_bytes_max_;
};

/// The record of a trie node; null if there is none.
Buffer stored_node(const env::StateView& store, env::Column column, ByteView key);

}  // namespace holdfast::ledger
