// A production ledger after one of its blocks, as a value: each step returns another image. The
// ledger has one member, which certifies each block at once, and gas is free.
#pragma once

#include <span>

#include "chain/genesis/genesis.h"
#include "chain/proofs/storage_proof.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/ledger.h"
#include "sim/payments/layered_store.h"

namespace holdfast::sim::payments {

/// Accounts are those of sim/plan/fixture.h, by their numbers.
class LedgerImage {
  public:
    /// After the first block, which creates the links contract.
    explicit LedgerImage(const chain::Genesis& genesis);

    /// After a block with this call of the links contract, at the same time. Null if the call
    /// reverts, or changes no slot and no balance.
    [[nodiscard]] std::optional<LedgerImage> after_call(uint64_t caller, const Bytes& data) const;
    /// After an empty block with this time.
    [[nodiscard]] LedgerImage at_time(uint64_t time_s) const;

    [[nodiscard]] uint64_t time_s() const { return time_s_; }
    [[nodiscard]] U256 slot(const Hash32& key) const;  ///< of the links contract
    [[nodiscard]] ledger::StatusRecord record(const Hash32& bundle) const;
    [[nodiscard]] U256 balance(const Address& owner) const;
    [[nodiscard]] U256 sum_of_balances() const;
    /// The answer of a view function of the links contract.
    [[nodiscard]] U256 call_view(const Bytes& query) const;
    /// The proof of the bundle's slot, as a relayer gets it.
    [[nodiscard]] chain::StorageProof statement(const Hash32& bundle) const;
    /// A hash of the time, all balances and all slots of the links contract, without the heights at
    /// which `bundles` became known. The README says why the rest decides nothing.
    [[nodiscard]] Hash32 identity(std::span<const Hash32> bundles) const;

  private:
    void add_block(std::vector<ledger::TransactionPtr> transactions);
    [[nodiscard]] ledger::LedgerView reader() const { return ledger::LedgerView(store_); }

    std::shared_ptr<const chain::Genesis> genesis_;
    std::shared_ptr<const LayeredStore> store_;
    uint64_t time_s_ = 0;
};

}  // namespace holdfast::sim::payments
