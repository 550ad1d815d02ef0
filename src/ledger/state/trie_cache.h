// The nodes in memory of all tries of the state. They share one limit: a trie takes what it needs,
// until all together reach the limit.
#pragma once

#include <unordered_map>

#include "base/seeded_hasher.h"
#include "chain/trie/trie.h"
#include "env/state_store.h"

namespace holdfast::ledger {

class TrieCache {
  public:
    /// `seed` must be unpredictable, see SeededHasher.
    TrieCache(const env::StateView& store, size_t bytes_max, uint64_t seed);

    /// Both are valid until `trim` or `clear`.
    chain::Trie& accounts() { return accounts_; }
    chain::Trie& storage(const Hash32& account_key);
    /// To be called after the updates of a block: frees memory if the limit is exceeded.
    void trim(Workers& workers);
    void clear();
    /// As of the last `trim`.
    [[nodiscard]] size_t bytes() const { return accounts_.bytes() + storage_bytes_; }

  private:
    struct Entry {
        explicit Entry(chain::TrieSource source) : trie(std::move(source)) {}
        chain::Trie trie;
        size_t counted_bytes = 0;  ///< its part of storage_bytes_
        bool is_active = true;     ///< it was used since memory was last freed
    };

    void count(Entry& entry);
    void free_memory(Workers& workers);

    const env::StateView& store_;
    /// See keys::forked_from. The tries then have only what was written here, and the flat columns
    /// have more.
    bool is_forked_;
    size_t bytes_max_;
    chain::Trie accounts_;
    std::unordered_map<Hash32, Entry, SeededHasher> storage_;
    std::vector<Entry*> taken_;  ///< since the last `trim`
    size_t storage_bytes_ = 0;
};

}  // namespace holdfast::ledger
