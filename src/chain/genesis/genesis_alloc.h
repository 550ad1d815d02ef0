// The accounts that a genesis lists. There may be a million, so they are read one by one.
#pragma once

#include "chain/genesis/genesis.h"
#include "chain/genesis/genesis_diagnostics.h"
#include "chain/genesis/json_tree.h"

namespace holdfast::chain {

/// Accounts with only a balance and a nonce are sorted first: to search for the place of each in a
/// map of a million would take longer than everything else.
class AllocBuilder {
  public:
    explicit AllocBuilder(const GenesisDiagnostics& diagnostics) : diagnostics_(diagnostics) {}

    void add(const JsonField& field);
    /// Returns all accounts, and adds the diagnostics about them.
    std::map<Address, GenesisAccount> finish(GenesisDiagnostics& diagnostics);
    [[nodiscard]] bool has_duplicate() const { return has_duplicate_; }

  private:
    struct CompactAccount {
        Address address;
        uint64_t nonce = 0;
        U256 balance;
    };
    void refuse_duplicate(const Address& address);

    GenesisDiagnostics diagnostics_;
    std::vector<CompactAccount> plain_;
    std::map<Address, GenesisAccount> alloc_;
    bool has_duplicate_ = false;
};

}  // namespace holdfast::chain
