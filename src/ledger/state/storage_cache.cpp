// A third of the memory is for slots, and the tries share the rest equally.
#include "ledger/state/storage_cache.h"

#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

constexpr size_t cached_tries_max = 32;

}  // namespace

Buffer stored_node(const env::StateView& store, env::Column column, ByteView key) {
    auto node = store.get(column, key);
    return node ? make_buffer(std::move(*node)) : nullptr;
}

StorageCache::StorageCache(const env::StateView& store, size_t bytes_max, uint64_t seed)
    : store_(store),
      trie_bytes_max_(bytes_max / 3 * 2 / cached_tries_max),
      slots_(entries_in(bytes_max / 3, sizeof(std::pair<Place, U256>)), PlaceHasher{{seed}}),
      tries_(cached_tries_max, KeyHasher{seed}) {}

const U256* StorageCache::find(const Hash32& account_key, const Hash32& slot_key) {
    return slots_.find({account_key, slot_key});
}

void StorageCache::put(const Hash32& account_key, const Hash32& slot_key, const U256& value) {
    slots_.put({account_key, slot_key}, value);
}

chain::TrieUpdate StorageCache::update(const Hash32& account_key,
                                       const chain::TrieChanges& changes) {
    if (const auto* cached = tries_.find(account_key)) return (*cached)->update(changes);
    const auto nodes = [&store = store_, account_key](ByteView path) {
        return stored_node(store, env::Column::slot_trie, keys::joined(account_key.view(), path));
    };
    return tries_.put(account_key, std::make_unique<chain::Trie>(nodes, trie_bytes_max_))
        ->update(changes);
}

void StorageCache::clear() {
    slots_.clear();
    tries_.clear();
}

}  // namespace holdfast::ledger
