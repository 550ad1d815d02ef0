// Ascending keys in, finished records out.
#include "ledger/state/sorted_trie.h"

#include <utility>

#include "chain/block.h"

namespace holdfast::ledger {
namespace {

constexpr size_t pending_max = 1024;

/// All nodes that are still needed are in memory, so the source is that of an empty trie.
chain::TrieSource nothing(KeptNodes kept) {
    const chain::NodeSource no_nodes = [](ByteView) { return nullptr; };
    if (kept == KeptNodes::all) return no_nodes;
    return {no_nodes, [](ByteView) { return std::vector<chain::TrieItem>(); }};
}

}  // namespace

SortedTrie::SortedTrie(KeptNodes kept, Sink final_record)
    : final_record_(std::move(final_record)),
      trie_(nothing(kept)),
      root_(chain::empty_trie_root()) {}

void SortedTrie::add(const Hash32& key, Bytes value) {
    pending_.emplace_back(key, std::move(value));
    if (pending_.size() >= pending_max) apply();
}

void SortedTrie::apply() {
    if (pending_.empty()) return;
    const Hash32 last = pending_.back().key;
    chain::TrieUpdate update = trie_.update(pending_);
    for (auto& [path, before, now] : update.nodes) {
        if (now)
            records_.insert_or_assign(std::move(path), std::move(*now));
        else
            records_.erase(path);
    }
    root_ = update.root;
    pending_.clear();
    // A later key can only change nodes on the path that it shares with the last one.
    trie_.forget_beside(last);
    emit_finished(chain::to_nibbles(last.view()));
}

void SortedTrie::emit_finished(ByteView keep_prefixes_of) {
    std::erase_if(records_, [&](const auto& item) {
        const auto& [path, record] = item;
        if (path.size() <= keep_prefixes_of.size() &&
            equal(path, keep_prefixes_of.first(path.size())))
            return false;
        if (final_record_) final_record_(path, record);
        return true;
    });
}

Hash32 SortedTrie::finish() {
    apply();
    for (const auto& [path, record] : records_) {
        if (final_record_) final_record_(path, record);
    }
    records_.clear();
    trie_.forget();
    return std::exchange(root_, chain::empty_trie_root());
}

}  // namespace holdfast::ledger
