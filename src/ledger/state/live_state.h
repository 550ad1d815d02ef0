// The newest state: the flat columns of the store, behind a bounded cache that also has the changes
// of blocks that have run, but are not stored yet. The tries are in state_tries.h.
#pragma once

#include <memory>

#include "env/state_store.h"
#include "ledger/state/journaled_state.h"

namespace holdfast::ledger {

class ValueCache;

class LiveState final : public StateSource {
  public:
    /// `seed`: see SeededHasher.
    LiveState(const env::StateView& store, uint64_t seed, size_t cache_bytes);
    ~LiveState() override;

    /// Block `next` will run. `store` has the blocks up to `stored`; later ones were given to
    /// `apply`.
    void begin(const env::StateView& store, Height stored, Height next);
    /// Takes the changes of that block. Storage roots stay as they were.
    void apply(const JournaledState& state);
    /// What only the seal of a block could tell. The store has it already.
    void set_storage_root(const Hash32& account_key, const Hash32& root);
    void set_slot(const Hash32& account_key, const Hash32& slot_key, const U256& value);

    void prepare_account(const Address& account) override { store_->prepare_account(account); }
    void prepare_slot(const Address& account, const Hash32& slot) override {
        store_->prepare_slot(account, slot);
    }
    void expect(const Hash32& key) override;
    void expect(const Hash32& account_key, const Hash32& slot_key) override;
    chain::Account account(const Hash32& key) override;
    U256 slot(const Hash32& account_key, const Hash32& slot_key) override;
    Bytes code(const Hash32& code_hash) override;

  private:
    [[nodiscard]] bool reads_ahead() const;
    void read_accounts_from(const Hash32& key);
    void read_slots_from(const Hash32& account_key, ByteView key);

    const env::StateView* store_;
    bool is_forked_;  ///< see keys::forked_from: the columns are then no lists of all values
    std::unique_ptr<ValueCache> values_;
    size_t read_ahead_ = 0;  ///< values, in this block
    std::map<Height, std::map<Hash32, Bytes>> unstored_code_;
};

/// The state after one height, through the same interface: for calls on old states.
class PastState final : public StateSource {
  public:
    /// Without heights: the state as it is stored.
    explicit PastState(const env::StateView& view, Height height = {}, Height head = {})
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
