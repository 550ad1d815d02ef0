// A state with changes on top: those that a simulation asks for, and those that it makes itself.
#pragma once

#include <set>

#include "ledger/simulate/simulate.h"
#include "ledger/state/journaled_state.h"
#include "ledger/state/rules.h"

namespace holdfast::ledger {

/// Where the accounts of an imported chain are stored, also those without anything.
struct StoredAccounts {
    const env::StateView& view;
    Height height, head;
};

class OverriddenState final : public StateSource {
  public:
    /// `truth` must outlive this object.
    explicit OverriddenState(StateSource& truth, std::optional<StoredAccounts> stored = {})
        : underlying_(truth), stored_(stored) {}

    void lay(const std::vector<AccountOverride>& overrides);
    /// Adds the changes of a journal, whose source must be this state.
    void lay(const JournaledState& changed);
    /// For an empty account that a transaction touches. Before Spurious Dragon, it exists from then
    /// on (`creates_account`); since then, it is deleted. [EIP-161]
    void touch(const Address& address, bool creates_account);
    /// Whether the account is there, also without anything.
    [[nodiscard]] bool exists(const Address& address) const;

    void prepare_account(const Address& account) override { underlying_.prepare_account(account); }
    void prepare_slot(const Address& account, const Hash32& slot) override {
        underlying_.prepare_slot(account, slot);
    }
    chain::Account account(const Hash32& key) override;
    U256 slot(const Hash32& account_key, const Hash32& slot_key) override;
    Bytes code(const Hash32& code_hash) override;

    /// All changes, to compute the new root or to store them. [commit_state.h]
    using Slots = std::map<std::pair<Hash32, Hash32>, U256>;
    [[nodiscard]] const std::map<Hash32, chain::Account>& accounts() const { return accounts_; }
    [[nodiscard]] const Slots& slots() const { return slots_; }
    [[nodiscard]] const std::map<Hash32, Bytes>& codes() const { return codes_; }
    [[nodiscard]] bool is_storage_cleared(const Hash32& key) const {
        return cleared_.contains(key);
    }
    /// The account exists although it is empty.
    [[nodiscard]] bool is_bare(const Hash32& key) const { return bare_.contains(key); }

  private:
    void clear_storage(const Hash32& key);

    StateSource& underlying_;
    std::optional<StoredAccounts> stored_;
    std::map<Hash32, chain::Account> accounts_;  ///< by account key
    std::set<Hash32> cleared_;                   ///< accounts whose old storage is hidden
    std::set<Hash32> bare_;
    Slots slots_;  ///< by account key and slot key
    std::map<Hash32, Bytes> codes_;
};

/// Native contracts rely on their storage and their balance, so neither can be overridden. Errors:
/// errc::override_native.
Status check_overrides(const std::vector<AccountOverride>& overrides, const Rules& rules);
/// The same for the sender: a call can name any account, but cannot spend a native contract's
/// money.
Status check_payer(const Address& from, const U256& cost, const Rules& rules);

/// Checks that the sum of all balances fits 256 bits, including money that overrides create.
class MoneySupply {
  public:
    explicit MoneySupply(const chain::Genesis& genesis);
    /// Errors: errc::override_too_large.
    Status add(const std::vector<AccountOverride>& overrides);

  private:
    std::optional<U256> most_;  ///< the highest possible sum; null: more than 256 bits
};

}  // namespace holdfast::ledger
