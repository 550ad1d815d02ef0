// A third of the memory is for slots, and the tries share the rest.
#include "ledger/state/storage_cache.h"

#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {
namespace {

/// So many of the largest tries fit together.
constexpr size_t large_tries = 4;
/// What a trie takes without its nodes.
constexpr size_t trie_overhead_bytes = 1024;

}  // namespace

Buffer stored_node(const env::StateView& store, env::Column column, ByteView key) {
    auto node = store.get(column, key);
    return node ? make_buffer(std::move(*node)) : nullptr;
}

StorageCache::StorageCache(const env::StateView& store, size_t bytes_max, uint64_t seed)
    : store_(store),
      is_forked_(is_forked(store)),
      slots_(entries_in(bytes_max / 3, sizeof(std::pair<CacheKey, U256>)), CacheKeyHasher{{seed}}),
      trie_of_(0, KeyHasher{seed}),
      tries_bytes_max_(bytes_max / 3 * 2) {}

const U256* StorageCache::find(const Hash32& account_key, const Hash32& slot_key) {
    return slots_.find({account_key, slot_key});
}

bool StorageCache::is_surely_zero(const Hash32& account_key, const Hash32& slot_key) const {
    const auto known = trie_of_.find(account_key);
    return !is_forked_ && known != trie_of_.end() && known->second->trie->surely_lacks(slot_key);
}

void StorageCache::put(const Hash32& account_key, const Hash32& slot_key, const U256& value) {
    slots_.put({account_key, slot_key}, value);
}

chain::TrieSource StorageCache::source_of(const Hash32& account_key) const {
    const auto nodes = [&store = store_, account_key](ByteView path) {
        return stored_node(store, env::Column::slot_trie, keys::joined(account_key.view(), path));
    };
    if (is_forked_) return nodes;
    return {nodes, [&store = store_, account_key](ByteView path) {
                return slots_below(store, account_key, path);
            }};
}

chain::TrieUpdate StorageCache::update(const Hash32& account_key,
                                       const chain::TrieChanges& changes) {
    if (const auto known = trie_of_.find(account_key); known != trie_of_.end()) {
        tries_.splice(tries_.begin(), tries_, known->second);
    } else {
        tries_.push_front(
            {account_key, std::make_unique<chain::Trie>(source_of(account_key),
                                                        tries_bytes_max_ / large_tries)});
        trie_of_.emplace(account_key, tries_.begin());
    }
    CachedTrie& cached = tries_.front();
    chain::TrieUpdate update = cached.trie->update(changes);
    tries_bytes_ -= std::exchange(cached.bytes, trie_overhead_bytes + cached.trie->bytes());
    tries_bytes_ += cached.bytes;
    for (; tries_bytes_ > tries_bytes_max_; tries_.pop_back()) {
        tries_bytes_ -= tries_.back().bytes;
        trie_of_.erase(tries_.back().account_key);
    }
    return update;
}

void StorageCache::clear() {
    slots_.clear();
    tries_.clear();
    trie_of_.clear();
    tries_bytes_ = 0;
}

}  // namespace holdfast::ledger
