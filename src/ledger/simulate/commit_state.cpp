// Storage tries come first, because each account contains the root of its own.
#include "ledger/simulate/commit_state.h"

#include "ledger/state/live_state.h"
#include "ledger/state/store_layout.h"

namespace holdfast::ledger {
namespace {

using env::Column;

struct Writing {
    UndoRecorder& undo;
    env::Batch& batch;
};

class Settling {
  public:
    Settling(const env::StateView& view, Height height, Height head, const OverriddenState& laid,
             std::optional<Writing> writing)
        : view_(view), height_(height), head_(head), laid_(laid), writing_(writing) {}

    Hash32 run() {
        std::set<Hash32> changed;
        for (const auto& [key, account] : laid_.accounts()) changed.insert(key);
        for (const auto& [place, value] : laid_.slots()) changed.insert(place.first);
        chain::TrieChanges changes;
        for (const Hash32& key : changed) add_account(key, changes);
        if (writing_)
            for (const auto& [hash, code] : laid_.codes())
                writing_->batch.push_back({Column::code, to_bytes(hash.view()), code});
        const chain::TrieSource accounts(
            [&](ByteView path) { return node(Column::account_trie, to_bytes(path)); },
            [&](ByteView path) { return accounts_below(view_, path, height_, head_); });
        chain::TrieUpdate update = chain::update_trie(accounts, changes);
        put_nodes(Column::account_trie, {}, std::move(update.nodes));
        if (writing_) write();
        return update.root;
    }

  private:
    [[nodiscard]] std::optional<Bytes> get(Column column, const Bytes& key) const {
        return value_after(view_, column, key, height_, head_);
    }
    [[nodiscard]] Buffer node(Column column, const Bytes& key) const {
        auto found = get(column, key);
        return found ? make_buffer(std::move(*found)) : nullptr;
    }

    void put(Column column, Bytes key, std::optional<Bytes> now) {
        if (writing_) written_[{column, std::move(key)}] = std::move(now);
    }
    void write() {
        for (auto& [place, now] : written_) {
            const auto& [column, key] = place;
            auto before = get(column, key);
            if (before == now) continue;
            const bool is_node = column == Column::account_trie || column == Column::slot_trie;
            if (is_node)
                writing_->undo.add_node(column, key, {.before = std::move(before), .now = now});
            else
                writing_->undo.add(column, key, before);
            writing_->batch.push_back({column, key, std::move(now)});
        }
    }
    void put_nodes(Column column, ByteView prefix, std::vector<chain::NodeChange> nodes) {
        for (chain::NodeChange& change : nodes)
            put(column, keys::joined(prefix, change.path), std::move(change.now));
    }

    void add_account(const Hash32& key, chain::TrieChanges& changes) {
        auto before = get(Column::accounts, to_bytes(key.view()));
        const auto laid = laid_.accounts().find(key);
        chain::Account account =
            laid != laid_.accounts().end() ? laid->second : account_from(before);
        account.storage_root = root_of_slots(key, account_from(before).storage_root);
        auto now = laid_.is_bare(key) ? std::optional(chain::encode_account(account))
                                      : stored_form(account);
        if (now == before) return;
        put(Column::accounts, to_bytes(key.view()), now);
        changes.emplace_back(key, std::move(now), std::move(before));
    }

    Hash32 root_of_slots(const Hash32& key, const Hash32& before) {
        const bool is_storage_cleared =
            laid_.is_storage_cleared(key) && before != chain::empty_trie_root();
        if (is_storage_cleared) clear(key);
        const chain::NodeSource nodes = [&](ByteView path) -> Buffer {
            return is_storage_cleared ? nullptr
                                      : node(Column::slot_trie, keys::joined(key.view(), path));
        };
        chain::TrieChanges changes;
        for (auto at = laid_.slots().lower_bound({key, Hash32{}});
             at != laid_.slots().end() && at->first.first == key; ++at) {
            const Hash32& slot = at->first.second;
            const Bytes place = keys::joined(key.view(), slot.view());
            auto now = stored_form(at->second);
            if (now == (is_storage_cleared ? std::nullopt : get(Column::slots, place))) continue;
            changes.emplace_back(slot, slot_trie_value(at->second));
            put(Column::slots, place, std::move(now));
        }
        if (changes.empty()) return is_storage_cleared ? chain::empty_trie_root() : before;
        const auto items = [&](ByteView path) {
            return slots_below(view_, key, path, height_, head_);
        };
        chain::TrieUpdate update = chain::update_trie({nodes, items}, changes);
        put_nodes(Column::slot_trie, key.view(), std::move(update.nodes));
        return update.root;
    }

    /// Deletes all that the account has stored. What is stored again replaces the deletes.
    void clear(const Hash32& key) {
        if (!writing_) return;
        for (const Column column : {Column::slots, Column::slot_trie}) {
            std::vector<Bytes> all;
            view_.scan(column, key.view(), [&](ByteView place, ByteView) {
                if (!equal(place.first(Hash32::size_bytes), key.view())) return false;
                all.push_back(to_bytes(place));
                return true;
            });
            for (Bytes& place : all) put(column, std::move(place), std::nullopt);
        }
    }

    const env::StateView& view_;
    Height height_, head_;
    const OverriddenState& laid_;
    std::optional<Writing> writing_;
    std::map<std::pair<Column, Bytes>, std::optional<Bytes>> written_;
};

}  // namespace

Hash32 root_with(const env::StateView& view, Height height, Height head,
                 const OverriddenState& laid) {
    return Settling(view, height, head, laid, std::nullopt).run();
}

Hash32 commit_state(const env::StateView& store, const OverriddenState& laid, UndoRecorder& undo,
                    env::Batch& batch) {
    return Settling(store, Height{}, Height{}, laid, Writing{undo, batch}).run();
}

}  // namespace holdfast::ledger
