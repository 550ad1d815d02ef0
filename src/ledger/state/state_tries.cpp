// Three steps, each split among workers if the block is large: the tries of storage; the trie of
// accounts, which contain their roots; the records of all, by the shards of the undo records.
#include "ledger/state/state_tries.h"

#include <algorithm>

#include "base/workers.h"
#include "ledger/state/live_state.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/trie_cache.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {
namespace {

using env::Column;
using AccountEntry = JournaledState::AccountEntry;
using SlotEntry = JournaledState::SlotEntry;

/// Sorts without reading the entries, which are scattered in memory.
template <class Entry>
struct ByKey {
    ByKey(const Hash32& its_key, const Entry& its_entry)
        : first_bytes(keys::read_big_endian(its_key.view())), key(&its_key), entry(&its_entry) {}
    bool operator<(const ByKey& other) const {
        return first_bytes != other.first_bytes ? first_bytes < other.first_bytes
                                                : *key < *other.key;
    }

    uint64_t first_bytes;
    const Hash32* key;
    const Entry* entry;
};

/// What a block does to one trie. All lists are in the order of keys: a store writes that fastest.
struct ChangedTrie {
    chain::TrieChanges items;
    chain::TrieUpdate update;
};

struct ChangedStorage {
    Address address;
    const AccountEntry* account;
    chain::Trie* trie;
    std::vector<ByKey<SlotEntry>> slots;
    ChangedTrie changed = {};

    [[nodiscard]] const Hash32& account_key() const { return account->key; }
};

std::vector<ChangedStorage> changed_storage(const JournaledState& state, TrieCache& tries) {
    std::vector<ChangedStorage> all;
    for (const auto& [address, slots] : state.slots()) {  // Any order: sorted below.
        std::vector<ByKey<SlotEntry>> changed;
        for (const auto& [key, slot] : slots)  // Any order: update_storage sorts them.
            if (slot.before != slot.now) changed.emplace_back(slot.hashed_key, slot);
        if (changed.empty()) continue;
        const AccountEntry& account = state.accounts().at(address);
        all.push_back({address, &account, &tries.storage(account.key), std::move(changed)});
    }
    std::ranges::sort(all, {}, &ChangedStorage::account_key);
    return all;
}

void update_storage(ChangedStorage& storage, Workers& workers) {
    constexpr size_t slots_per_part = 512;
    std::sort(storage.slots.begin(), storage.slots.end());
    chain::TrieChanges& items = storage.changed.items;
    items.resize(storage.slots.size());
    for_each_range(workers, items.size(), slots_per_part, [&](size_t first, size_t count) {
        for (size_t i = first; i < first + count; ++i) {
            const SlotEntry& slot = *storage.slots[i].entry;
            items[i] = {slot.hashed_key, slot_trie_value(slot.now), slot_trie_value(slot.before)};
        }
    });
    storage.changed.update = storage.trie->update(items, workers);
}

chain::TrieChanges changed_accounts(const JournaledState& state,
                                    std::span<const ChangedStorage> storage) {
    std::vector<ByKey<AccountEntry>> accounts;
    accounts.reserve(state.accounts().size());
    for (const auto& [address, account] : state.accounts())  // Any order: sorted below.
        accounts.emplace_back(account.key, account);
    std::sort(accounts.begin(), accounts.end());
    chain::TrieChanges items;
    items.reserve(accounts.size());
    auto next = storage.begin();
    for (const auto& [first_bytes, key, account] : accounts) {
        chain::Account now = account->now;
        if (next != storage.end() && next->account == account)
            now.storage_root = (next++)->changed.update.root;
        if (now != account->before)
            items.emplace_back(*key, stored_form(now), stored_form(account->before));
    }
    return items;
}

/// Moves the items and nodes of some shards into a batch, and into the undo records.
struct ShardWriter {
    size_t first_shard, end_shard;
    UndoRecorder* undo;
    env::Batch& batch;

    void write(std::span<ChangedStorage> all_storage, ChangedTrie& accounts) {
        for (ChangedStorage& storage : all_storage) {
            const ByteView prefix = storage.account_key().view();
            for (const auto& [first_bytes, key, slot] : in_shards(storage.slots))
                put(Column::slots, keys::joined(prefix, key->view()), stored_form(slot->before),
                    stored_form(slot->now));
            put_nodes(Column::slot_trie, prefix, storage.changed.update);
        }
        for (auto& [key, now, before] : in_shards(accounts.items))
            put(Column::accounts, to_bytes(key.view()), before, std::move(now));
        put_nodes(Column::account_trie, {}, accounts.update);
    }

    void put(Column column, Bytes key, const std::optional<Bytes>& before,
             std::optional<Bytes> now) {
        if (undo != nullptr) undo->add(column, key, before);
        batch.push_back({column, std::move(key), std::move(now)});
    }

    void put_nodes(Column column, ByteView prefix, chain::TrieUpdate& update) {
        for (chain::NodeChange& node : in_shards(update.nodes)) {
            Bytes key = keys::joined(prefix, node.path);  // A copy: other writers search the paths.
            if (undo != nullptr) undo->add_node(column, key, node);
            batch.push_back({column, std::move(key), std::move(node.now)});
            node.before.reset();
        }
    }

    static size_t shard(const ByKey<SlotEntry>& slot) {
        return undo_shard_of_key(slot.key->view());
    }
    static size_t shard(const chain::TrieChange& item) {
        return undo_shard_of_key(item.key.view());
    }
    static size_t shard(const chain::NodeChange& node) { return undo_shard_of_path(node.path); }

    template <class Item>
    [[nodiscard]] std::span<Item> in_shards(std::vector<Item>& sorted) const {
        const auto its_shard = [](const Item& item) { return shard(item); };
        return {std::ranges::lower_bound(sorted, first_shard, {}, its_shard),
                std::ranges::lower_bound(sorted, end_shard, {}, its_shard)};
    }
};

void write_by_shard(std::span<ChangedStorage> storage, ChangedTrie& accounts, UndoRecorder* undo,
                    env::Batch& batch, Workers& workers) {
    size_t records = accounts.items.size() + accounts.update.nodes.size();
    for (const ChangedStorage& one : storage)
        records += one.slots.size() + one.changed.update.nodes.size();
    std::array<env::Batch, undo_shards> batches;
    workers.for_each(undo_shards, [&](size_t shard) {
        env::Batch own;
        own.reserve(2 * records / undo_shards);
        ShardWriter{shard, shard + 1, undo, own}.write(storage, accounts);
        batches.at(shard) = std::move(own);
    });
    batch.reserve(batch.size() + records + records / 4);  // The block's other records follow.
    for (env::Batch& one : batches) std::ranges::move(one, std::back_inserter(batch));
}

}  // namespace

StateTries::StateTries(const env::StateView& store, uint64_t seed, size_t cache_bytes)
    : store_(store),
      root_(chain::empty_trie_root()),
      tries_(std::make_unique<TrieCache>(store, cache_bytes, seed)) {}

StateTries::~StateTries() = default;

void StateTries::reset(const Hash32& root) {
    root_ = root;
    tries_->clear();
}

StateTries::Committed StateTries::commit(const JournaledState& state, UndoRecorder* undo,
                                         env::Batch& batch, Workers& workers) {
    for (const auto& [hash, code] : state.new_code()) {
        if (undo != nullptr)
            undo->add(Column::code, hash.view(), store_.get(Column::code, hash.view()));
        batch.push_back({Column::code, to_bytes(hash.view()), code});
    }

    std::vector<ChangedStorage> storage = changed_storage(state, *tries_);
    size_t slots = 0;
    for (const ChangedStorage& one : storage) slots += one.slots.size();
    Workers& for_storage = chain::is_worth_sharing(slots) ? workers : no_workers();
    for_each_in_ranges(for_storage, storage.size(),
                       [&](size_t i) { update_storage(storage[i], workers); });

    ChangedTrie accounts{.items = changed_accounts(state, storage), .update = {}};
    if (!accounts.items.empty()) {
        accounts.update = tries_->accounts().update(accounts.items, workers);
        root_ = accounts.update.root;
    }

    const bool is_large = chain::is_worth_sharing(slots + accounts.items.size());
    if (is_large && (undo == nullptr || undo->has_independent_shards()))
        write_by_shard(storage, accounts, undo, batch, workers);
    else
        ShardWriter{0, undo_shards, undo, batch}.write(storage, accounts);
    tries_->trim(workers);

    Committed committed{.root = root_, .storage_roots = {}};
    for (const ChangedStorage& one : storage)
        committed.storage_roots.emplace_back(one.address, one.changed.update.root);
    return committed;
}

}  // namespace holdfast::ledger
