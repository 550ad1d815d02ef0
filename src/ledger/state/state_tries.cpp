// Storage comes first, because an account contains the root of its storage.
#include "ledger/state/state_tries.h"

#include "ledger/state/live_state.h"
#include "ledger/state/meta.h"
#include "ledger/state/storage_cache.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {
class TrieCache {
  public:
    chain::Trie accounts;
    StorageCache storage;
};
namespace {
using env::Column;
void put_changed_nodes(std::vector<chain::NodeChange> changes, Column column, ByteView prefix,
                       UndoRecorder* undo, env::Batch& batch) {
    for (chain::NodeChange& node : changes) {
        Bytes key = prefix.empty() ? std::move(node.path) : keys::joined(prefix, node.path);
        if (undo != nullptr) undo->add_node(column, key, node);
        batch.push_back({column, std::move(key), std::move(node.now)});
    }
}

// Updates one account's storage trie and returns its new root.
Hash32 commit_slots(StorageCache& storage_, const Hash32& account_key,
                    const JournaledState::Slots& slots, const Hash32& old_root, UndoRecorder* undo,
                    env::Batch& batch) {
    std::vector<std::pair<Hash32, const JournaledState::SlotEntry*>> changed;
    for (const auto& [slot_key, slot] : slots)  // Any order: sorted below.
        if (slot.before != slot.now) changed.emplace_back(slot.hashed_key, &slot);
    if (changed.empty()) return old_root;
    std::ranges::sort(changed, {}, [](const auto& item) { return item.first; });
    chain::TrieChanges changes;
    changes.reserve(changed.size());
    for (const auto& [hashed, entry] : changed) {
        const JournaledState::SlotEntry& slot = *entry;
        changes.emplace_back(hashed, slot_trie_value(slot.now), slot_trie_value(slot.before));
        Bytes key = keys::joined(account_key.view(), hashed.view());
        if (undo != nullptr) undo->add(Column::slots, key, stored_form(slot.before));
        batch.push_back({Column::slots, std::move(key), stored_form(slot.now)});
    }
    chain::TrieUpdate update = storage_.update(account_key, changes);
    put_changed_nodes(std::move(update.nodes), Column::slot_trie, account_key.view(), undo, batch);
    return update.root;
}

}  // namespace
StateTries::StateTries(const env::StateView& store, uint64_t seed, size_t cache_bytes)
    : store_(store),
      root_(chain::empty_trie_root()),
      tries_(new TrieCache{
          {{[&store](ByteView path) { return stored_node(store, Column::account_trie, path); },
            is_forked(store) ? chain::ItemSource()
                             : [&store](ByteView path) { return accounts_below(store, path); }},
           cache_bytes / 2},
          {store, cache_bytes / 2, seed}}) {}
StateTries::~StateTries() = default;
void StateTries::reset(const Hash32& root) {
    root_ = root;
    tries_->accounts.forget();
    tries_->storage.clear();
}
StateTries::Committed StateTries::commit(const JournaledState& state, UndoRecorder* undo,
                                         env::Batch& batch, Workers&) {
    Committed done{root_, {}};
    for (const auto& [hash, code] : state.new_code()) {
        if (undo != nullptr)
            undo->add(Column::code, hash.view(), store_.get(Column::code, hash.view()));
        batch.push_back({Column::code, to_bytes(hash.view()), code});
    }

    struct Changed {
        const JournaledState::AccountEntry* entry;
        chain::Account now;
    };
    std::vector<Changed> accounts;
    accounts.reserve(state.accounts().size());
    for (const auto& [address, entry] : state.accounts()) {
        chain::Account now = entry.now;
        if (const auto slots = state.slots().find(address); slots != state.slots().end()) {
            now.storage_root = commit_slots(tries_->storage, entry.key, slots->second,
                                            now.storage_root, undo, batch);
            if (now.storage_root != entry.now.storage_root)
                done.storage_roots.emplace_back(address, now.storage_root);
        }
        if (now == entry.before) continue;
        accounts.push_back({.entry = &entry, .now = now});
    }
    if (accounts.empty()) return done;
    // In the order of their keys: a store writes that fastest.
    std::ranges::sort(accounts, {}, [](const Changed& changed) { return changed.entry->key; });
    chain::TrieChanges changes;
    changes.reserve(accounts.size());
    for (const auto& [entry, now] : accounts) {
        const chain::TrieChange& change =
            changes.emplace_back(entry->key, stored_form(now), stored_form(entry->before));
        if (undo != nullptr) undo->add(Column::accounts, change.key.view(), change.before);
        batch.push_back({Column::accounts, to_bytes(change.key.view()), change.value});
    }
    chain::TrieUpdate update = tries_->accounts.update(changes);
    put_changed_nodes(std::move(update.nodes), Column::account_trie, {}, undo, batch);
    done.root = root_ = update.root;
    return done;
}

}  // namespace holdfast::ledger
