// The state at the head: the flat columns and the tries of the store, behind bounded caches. Turns
// the changes of a block into writes that keep both consistent, and into undo records.
#pragma once

#include "chain/trie/trie.h"
#include "env/state_store.h"
#include "ledger/state/account_cache.h"
#include "ledger/state/journaled_state.h"
#include "ledger/state/storage_cache.h"

namespace holdfast::ledger {

class UndoRecorder;

class LiveState final : public StateSource {
  public:
    /// `seed` must be unpredictable, see AccountCache.
    LiveState(const env::StateView& store, uint64_t seed, size_t cache_bytes = 24 << 20);

    void prepare_account(const Address& account) override { store_.prepare_account(account); }
    void prepare_slot(const Address& account, const Hash32& slot) override {
        store_.prepare_slot(account, slot);
    }
    chain::Account account(const Hash32& key) override;
    U256 slot(const Hash32& account_key, const Hash32& slot_key) override;
    Bytes code(const Hash32& code_hash) override;

    /// Appends the writes that turn the stored state into `state`, passes what they overwrite to
    /// `undo` (unless null), and returns the new state root. The caches then hold the new state, so
    /// the batch must be written.
    Hash32 commit(const JournaledState& state, UndoRecorder* undo, env::Batch& batch);
    [[nodiscard]] const Hash32& root() const { return root_; }
    void set_root(const Hash32& root) { root_ = root; }
    /// Drops all caches: the store was changed by other code.
    void reset(const Hash32& root);

  private:
    chain::Account read_account(const Hash32& key);
    Hash32 commit_slots(const Hash32& account_key, const JournaledState::Slots& slots,
                        const Hash32& old_root, UndoRecorder* undo, env::Batch& batch);

    const env::StateView& store_;
    /// See keys::forked_from. The tries then have only what was written here, and the column of
    /// accounts is no list of all.
    bool is_forked_;
    Hash32 root_;
    AccountCache accounts_;
    chain::Trie trie_;  ///< of accounts
    StorageCache storage_;
};

/// The state after one height, through the same interface: for calls on old states.
class PastState final : public StateSource {
  public:
    PastState(const env::StateView& view, Height height, Height head)
        : view_(view), height_(height), head_(head) {}
    void prepare_account(const Address& account) override { view_.prepare_account(account); }
    void prepare_slot(const Address& account, const Hash32& slot) override {
        view_.prepare_slot(account, slot);
    }
    chain::Account account(const Hash32& key) override;
    U256 slot(const Hash32& account_key, const Hash32& slot_key) override;
    Bytes code(const Hash32& code_hash) override;

  private:
    const env::StateView& view_;
    Height height_, head_;
};

/// The account as in the column `accounts`; a new one if there is none.
chain::Account account_from(const std::optional<Bytes>& stored);

/// The form in the flat columns; null if the value is not stored.
std::optional<Bytes> stored_form(const chain::Account& account);
std::optional<Bytes> stored_form(const U256& slot);

/// A storage value as in its trie: the RLP of the number. Null for zero, which is not stored.
std::optional<Bytes> slot_trie_value(const U256& value);

}  // namespace holdfast::ledger
