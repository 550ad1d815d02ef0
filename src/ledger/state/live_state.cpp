// Reads the state at the head, and seals a block's changes into a batch.
#include "ledger/state/live_state.h"

#include <algorithm>

#include "base/check.h"
#include "chain/rlp.h"
#include "ledger/state/meta.h"
#include "ledger/state/store_layout.h"
#include "ledger/state/undo.h"

namespace holdfast::ledger {
namespace {

using env::Column;

/// Storage gets this part of the cache.
constexpr size_t storage_share = 16;

U256 slot_from(const std::optional<Bytes>& stored) {
    if (!stored) return {};
    const auto value = U256::from_big_endian(*stored);
    CHECK(value.has_value(), "the store gives back the slots that we wrote");
    return *value;
}

void put_nodes(std::vector<chain::NodeChange> changes, Column column, ByteView prefix,
               UndoRecorder* undo, env::Batch& batch) {
    for (chain::NodeChange& node : changes) {
        Bytes key = prefix.empty() ? std::move(node.path) : keys::joined(prefix, node.path);
        if (undo != nullptr) undo->add_node(column, key, node);
        batch.push_back({column, std::move(key), std::move(node.now)});
    }
}

}  // namespace

chain::Account account_from(const std::optional<Bytes>& stored) {
    if (!stored) return chain::new_account();
    auto account = chain::decode_account(*stored);
    CHECK(account.has_value(), "the store gives back the accounts that we wrote");
    return *account;
}

std::optional<Bytes> stored_form(const chain::Account& account) {
    if (account.is_empty()) return std::nullopt;
    return chain::encode_account(account);
}

std::optional<Bytes> stored_form(const U256& slot) {
    if (slot.is_zero()) return std::nullopt;
    return slot.to_minimal_bytes();
}

std::optional<Bytes> slot_trie_value(const U256& value) {
    if (value.is_zero()) return std::nullopt;
    chain::rlp::Encoder encoder(1 + Hash32::size_bytes);
    encoder.number(value);
    return encoder.take();
}

LiveState::LiveState(const env::StateView& store, uint64_t seed, size_t cache_bytes)
    : store_(store),
      is_forked_(is_forked(store)),
      root_(chain::empty_trie_root()),
      accounts_(cache_bytes / 3, seed),
      trie_({[&store](ByteView path) { return stored_node(store, Column::account_trie, path); },
             is_forked_ ? chain::ItemSource()
                        : [&store](ByteView path) { return accounts_below(store, path); }},
            cache_bytes / 3 * 2 - cache_bytes / storage_share),
      storage_(store, cache_bytes / storage_share, seed) {}

chain::Account LiveState::account(const Hash32& key) {
    if (const auto cached = accounts_.find(key)) return *cached;
    const chain::Account account = read_account(key);
    accounts_.put(key, account);
    return account;
}

// While the cache has room, the next accounts are read too: they are in the same block of a table,
// and reading that is most of the work.
chain::Account LiveState::read_account(const Hash32& key) {
    constexpr size_t at_once = 32;
    if (is_forked_ || !accounts_.has_capacity())
        return account_from(store_.get(Column::accounts, key.view()));
    chain::Account found = chain::new_account();
    size_t count = 0;
    store_.scan(Column::accounts, key.view(), [&](ByteView its_key, ByteView stored) {
        const Hash32 other = Hash32::from(its_key).value_or(Hash32{});
        const auto account = chain::decode_account(stored);
        CHECK(account.has_value(), "the store gives back the accounts that we wrote");
        if (other == key)
            found = *account;
        else if (!accounts_.contains(other))
            accounts_.put(other, *account);
        return ++count < at_once;
    });
    return found;
}

U256 LiveState::slot(const Hash32& account_key, const Hash32& slot_key) {
    if (const U256* cached = storage_.find(account_key, slot_key)) return *cached;
    if (storage_.is_surely_zero(account_key, slot_key)) return {};
    const U256 value =
        slot_from(store_.get(Column::slots, keys::joined(account_key.view(), slot_key.view())));
    storage_.put(account_key, slot_key, value);
    return value;
}

Bytes LiveState::code(const Hash32& code_hash) {
    return store_.get(Column::code, code_hash.view()).value_or(Bytes{});
}

void LiveState::reset(const Hash32& root) {
    root_ = root;
    accounts_.clear();
    trie_.forget();
    storage_.clear();
}

// Updates one account's storage trie and returns its new root.
Hash32 LiveState::commit_slots(const Hash32& account_key, const JournaledState::Slots& slots,
                               const Hash32& old_root, UndoRecorder* undo, env::Batch& batch) {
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
        storage_.put(account_key, hashed, slot.now);
        Bytes key = keys::joined(account_key.view(), hashed.view());
        if (undo != nullptr) undo->add(Column::slots, key, stored_form(slot.before));
        batch.push_back({Column::slots, std::move(key), stored_form(slot.now)});
    }
    chain::TrieUpdate update = storage_.update(account_key, changes);
    put_nodes(std::move(update.nodes), Column::slot_trie, account_key.view(), undo, batch);
    return update.root;
}

Hash32 LiveState::commit(const JournaledState& state, UndoRecorder* undo, env::Batch& batch) {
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
            now.storage_root =
                commit_slots(entry.key, slots->second, now.storage_root, undo, batch);
        }
        if (now == entry.before) continue;
        accounts_.put(entry.key, now);
        accounts.push_back({.entry = &entry, .now = now});
    }
    if (accounts.empty()) return root_;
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
    chain::TrieUpdate update = trie_.update(changes);
    put_nodes(std::move(update.nodes), Column::account_trie, {}, undo, batch);
    return root_ = update.root;
}

chain::Account PastState::account(const Hash32& key) {
    return account_from(value_after(view_, Column::accounts, key.view(), height_, head_));
}

U256 PastState::slot(const Hash32& account_key, const Hash32& slot_key) {
    const Bytes key = keys::joined(account_key.view(), slot_key.view());
    return slot_from(value_after(view_, Column::slots, key, height_, head_));
}

Bytes PastState::code(const Hash32& code_hash) {
    // Stored by its hash, so never overwritten.
    return view_.get(Column::code, code_hash.view()).value_or(Bytes{});
}

}  // namespace holdfast::ledger
