// The initial state of a ledger: from its genesis, or from the accounts of another network.
#pragma once

#include "chain/genesis/genesis.h"
#include "env/state_store.h"
#include "ledger/state/host.h"
#include "ledger/state/rules.h"

namespace holdfast::ledger {

/// So that BLOCKHASH reaches into the chain that a ledger continues.
void put_previous_hashes(Host& state, const chain::PreviousChain& previous);

/// Deletes what an interrupted creation left, perhaps with another genesis.
void erase_leftovers(env::StateStore& store);

/// Writes the accounts of genesis, which can be a million, into a store without a ledger, in
/// batches of bounded size. If genesis names imported accounts, these stay. `last` gets the native
/// contracts and the members. The caller adds the records that make the store a ledger: after a
/// crash before that, all is done again. Returns the state root.
Hash32 put_first_state(env::StateStore& store, const chain::Genesis& genesis, const Rules& rules,
                       const BlockContext& block, env::Batch& last);

// Imports accounts from elsewhere as the initial state of a ledger: any number, in any order. The
// store sorts them, and memory holds one at a time.

struct ImportedAccount {
    Hash32 key;  ///< Keccak-256 of its address: some files have no more
    uint64_t nonce = 0;
    U256 balance;
    Bytes code;
    std::vector<std::pair<Hash32, U256>> slots;  ///< by the Keccak-256 of their keys
};

class AccountImport {
  public:
    /// `store` must not contain a ledger. What another import left there is deleted.
    explicit AccountImport(env::StateStore& store);
    void add(const ImportedAccount& account);
    /// How many were added. Empty accounts do not count.
    [[nodiscard]] uint64_t accounts() const { return added_; }
    /// Builds the tries. Then the store is ready for Ledger::create. Errors:
    /// chain::errc::genesis_invalid if an account occurs twice, or the balances exceed 256 bits.
    Result<chain::ImportedAccounts> finish();
    /// After `finish`: the root of a client that also keeps the empty accounts, as geth does for
    /// those of its genesis.
    [[nodiscard]] Hash32 root_with_empty_accounts();

  private:
    void put(env::Column column, Bytes key, std::optional<Bytes> value);
    void write();
    void finish_slots();

    env::StateStore& store_;
    env::Batch batch_;
    std::vector<Hash32> empty_;  ///< their keys
    uint64_t added_ = 0;
    std::optional<U256> supply_ = U256{};
};

/// Whether a ledger takes this contract's state from a Holdfast ledger that it continues. Without
/// the used names, a repeated payment would be made again.
bool is_carried_over(const Address& native_contract);

/// Checks that the store has the import that genesis names, and that no account is in both. Errors:
/// errc::no_import, chain::errc::genesis_invalid.
Status take_import(env::StateStore& store, const chain::Genesis& genesis, const Rules& rules);

}  // namespace holdfast::ledger
