// The state of the block that is being executed: changes on top of a StateSource. They are
// journaled, so that each can be reverted, and compared with the old values when the block is
// sealed.
#pragma once

#include <map>
#include <utility>
#include <variant>
#include <vector>

#include "chain/transactions/transaction.h"
#include "ledger/state/host.h"
#include "ledger/state/stable_map.h"

namespace holdfast::ledger {

class JournaledState final : public Host {
  public:
    struct AccountEntry {
        Hash32 key;
        chain::Account before, now;
        uint64_t accessed_in = 0, created_in = 0;  ///< the last transactions that did so
    };
    struct SlotEntry {
        Hash32 hashed_key;
        U256 before;    ///< before the block
        U256 original;  ///< before transaction `written_in`
        U256 now;
        uint64_t written_in = 0, accessed_in = 0;
        size_t noted = 0;  ///< length of the journal after this slot's last entry
    };
    using Slots = StableMap<Hash32, SlotEntry>;  ///< by key, not by its hash

    /// `seed`: a recent block's hash. It is not known yet when an address or a slot is chosen.
    JournaledState(StateSource& source, const BlockContext& block, uint64_t seed = 0);
    /// Loads these accounts together, which takes less time.
    void expect(const std::vector<Address>& accounts);
    /// The same for slots of one account.
    void expect(const Address& address, std::span<const Hash32> keys);

    [[nodiscard]] const BlockContext& block() const override { return block_; }
    Hash32 read_prev_randao() override;
    const chain::Account& account(const Address& address) override { return entry(address).now; }
    Bytes code(const Address& address) override;
    U256 storage(const Address& address, const Hash32& key) override;
    void set_nonce(const Address& address, uint64_t nonce) override;
    void add_balance(const Address& address, const U256& amount) override;
    void take_balance(const Address& address, const U256& amount) override;
    void set_storage(const Address& address, const Hash32& key, const U256& value) override;
    void set_code(const Address& address, Bytes code) override;
    void emit(chain::Log log) override;
    U256 original_storage(const Address& address, const Hash32& key) override;
    bool access(const Address& address) override;
    bool access(const Address& address, const Hash32& key) override;
    U256 transient(const Address& address, const Hash32& key) override;
    void set_transient(const Address& address, const Hash32& key, const U256& value) override;
    [[nodiscard]] uint64_t refund() const override { return refund_; }
    void set_refund(uint64_t gas) override;
    void note_created(const Address& address) override;
    bool is_created(const Address& address) override {
        return entry(address).created_in == transaction_;
    }
    void remove_created(const Address& address) override;
    [[nodiscard]] size_t snapshot() const override { return snapshot_ = journal_.size(); }
    void revert_to(size_t snapshot) override;

    /// Only for genesis: stores an account with its code.
    void put_account(const Address& address, const chain::Account& account, Bytes code);

    /// For a block that ran before its parent was sealed: the root that the account had before it.
    void correct_storage_root(const Address& address, const Hash32& root);
    [[nodiscard]] bool has_read_prev_randao() const { return has_read_prev_randao_; }

    /// What the current transaction has accessed, without reverted calls, ordered by address.
    [[nodiscard]] std::vector<chain::AccessListEntry> accessed() const;

    /// Returns the logs since the last call. Changes up to here can no longer be reverted.
    std::vector<chain::Log> end_transaction();

    [[nodiscard]] const StableMap<Address, AccountEntry>& accounts() const { return accounts_; }
    [[nodiscard]] const StableMap<Address, Slots>& slots() const { return slots_; }
    [[nodiscard]] const std::map<Hash32, Bytes>& new_code() const { return new_code_; }

  private:
    using TransientSlot = std::pair<Address, Hash32>;
    /// The values before a change.
    struct AccountUndo {
        AccountEntry* entry;
        chain::Account value;
    };
    struct SlotUndo {
        SlotEntry* entry;
        U256 value;
        size_t noted;
    };
    struct NumberUndo {
        uint64_t* place;
        uint64_t value;
    };
    struct TransientUndo {
        TransientSlot slot;
        U256 value;
    };
    struct LogUndo {};
    using Change = std::variant<AccountUndo, SlotUndo, NumberUndo, TransientUndo, LogUndo>;

    void set(uint64_t& place, uint64_t value);
    AccountEntry& entry(const Address& address);
    AccountEntry& add(const Address& address, const Hash32& key);
    AccountEntry& writable(const Address& address);
    Slots& slots_of(const Address& address);
    SlotEntry& slot_entry(const Address& address, const Hash32& key);
    SlotEntry& add(const Address& address, Slots& slots, const Hash32& key, const Hash32& hashed);

    StateSource& source_;
    BlockContext block_;
    StableMap<Address, AccountEntry> accounts_;
    StableMap<Address, Slots> slots_;
    std::map<Hash32, Bytes> new_code_;
    std::map<TransientSlot, U256> transient_;
    uint64_t transaction_ = 1;  ///< counted within the block, from 1
    uint64_t refund_ = 0;
    bool has_read_prev_randao_ = false;
    std::vector<Change> journal_;
    mutable size_t snapshot_ = 0;  ///< the newest
    /// A slot is usually accessed several times in a row.
    struct {
        Address address;
        Hash32 key;
        SlotEntry* slot = nullptr;
    } last_;
    std::vector<chain::Log> logs_;
};

}  // namespace holdfast::ledger
