// At the limit, a quarter of the memory is freed at once, because that visits all nodes. Idle tries
// are dropped, small ones stay whole, and the large ones get equal shares of the rest.
#include "ledger/state/trie_cache.h"

#include "base/workers.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {
namespace {

/// What a trie takes without its nodes.
constexpr size_t bare_trie_bytes = 384;

Buffer node_record(const env::StateView& store, env::Column column, ByteView key) {
    auto node = store.get(column, key);
    return node ? make_buffer(std::move(*node)) : nullptr;
}

chain::TrieSource source_of_accounts(const env::StateView& store, bool is_forked) {
    const auto nodes = [&store](ByteView path) {
        return node_record(store, env::Column::account_trie, path);
    };
    if (is_forked) return nodes;
    return {nodes, [&store](ByteView path) { return accounts_below(store, path); }};
}

chain::TrieSource source_of_storage(const env::StateView& store, bool is_forked,
                                    const Hash32& account_key) {
    const auto nodes = [&store, account_key](ByteView path) {
        return node_record(store, env::Column::slot_trie, keys::joined(account_key.view(), path));
    };
    if (is_forked) return nodes;
    return {nodes,
            [&store, account_key](ByteView path) { return slots_below(store, account_key, path); }};
}

/// The highest limit for each size with which their sum is at most `sum_max`.
size_t largest_share(std::vector<size_t> sizes, size_t sum_max) {
    std::ranges::sort(sizes);
    for (size_t i = 0; i < sizes.size(); ++i) {
        const size_t share = sum_max / (sizes.size() - i);
        if (sizes[i] > share) return share;
        sum_max -= sizes[i];
    }
    return SIZE_MAX;
}

}  // namespace

TrieCache::TrieCache(const env::StateView& store, size_t bytes_max, uint64_t seed)
    : store_(store),
      is_forked_(is_forked(store)),
      bytes_max_(bytes_max),
      accounts_(source_of_accounts(store, is_forked_)),
      storage_(0, SeededHasher{seed}) {}

chain::Trie& TrieCache::storage(const Hash32& account_key) {
    auto at = storage_.find(account_key);
    if (at == storage_.end())
        at =
            storage_.emplace(account_key, source_of_storage(store_, is_forked_, account_key)).first;
    Entry& entry = at->second;
    entry.is_active = true;
    taken_.push_back(&entry);
    return entry.trie;
}

void TrieCache::count(Entry& entry) {
    storage_bytes_ -= std::exchange(entry.counted_bytes, bare_trie_bytes + entry.trie.bytes());
    storage_bytes_ += entry.counted_bytes;
}

void TrieCache::trim(Workers& workers) {
    for (Entry* entry : taken_) count(*entry);
    taken_.clear();
    if (bytes() > bytes_max_) free_memory(workers);
}

void TrieCache::free_memory(Workers& workers) {
    std::vector<Entry*> entries;
    std::vector<size_t> sizes{bare_trie_bytes + accounts_.bytes()};
    for (auto& [key, entry] : storage_) {  // Any order: all get the same limit.
        entries.push_back(&entry);
        if (entry.is_active) sizes.push_back(entry.counted_bytes);
    }
    const size_t share = largest_share(std::move(sizes), bytes_max_ / 4 * 3);
    const size_t for_nodes = share - std::min(share, bare_trie_bytes);
    accounts_.shrink(for_nodes, workers);
    for_each_in_ranges(workers, entries.size(), [&](size_t index) {
        Entry& entry = *entries[index];
        entry.trie.shrink(std::exchange(entry.is_active, false) ? for_nodes : 0, workers);
    });
    for (Entry* entry : entries) count(*entry);
    const auto has_no_nodes = [](const auto& item) { return item.second.trie.bytes() == 0; };
    storage_bytes_ -= bare_trie_bytes * std::erase_if(storage_, has_no_nodes);
}

void TrieCache::clear() {
    accounts_.forget();
    storage_.clear();
    taken_.clear();
    storage_bytes_ = 0;
}

}  // namespace holdfast::ledger
