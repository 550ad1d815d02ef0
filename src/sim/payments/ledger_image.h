// A production ledger after one of its blocks, as a value: each step returns another image. The
// ledger has one member, which certifies each block at once, and gas is free.
#pragma once

#include <array>
#include <map>
#include <span>

#include "chain/genesis/genesis.h"
#include "chain/proofs/storage_proof.h"
#include "env/state_store.h"
#include "ledger/contracts/links/links_store.h"
#include "ledger/ledger.h"

namespace holdfast::sim::payments {

/// A store that has only its own writes, on top of another one that no longer changes. So a ledger
/// can continue from one state in many ways, and no state is copied.
class LayeredStore final : public env::StateStore {
  public:
    /// Null: the store is empty.
    explicit LayeredStore(std::shared_ptr<const LayeredStore> below) : below_(std::move(below)) {}

    [[nodiscard]] std::optional<Bytes> get(env::Column column, ByteView key) const override;
    void scan(env::Column column, ByteView from,
              const std::function<bool(ByteView, ByteView)>& visit) const override;
    void write(env::Batch batch) override;
    void flush() override {}
    void erase_range(env::Column column, ByteView from, ByteView to) override;
    [[nodiscard]] std::shared_ptr<const env::StateView> snapshot() const override {
        return std::make_shared<const LayeredStore>(*this);
    }

  private:
    /// A null value hides those below.
    using Table = std::map<Bytes, std::optional<Bytes>, ByteOrder>;
    [[nodiscard]] const Table& table(env::Column column) const {
        return tables_[static_cast<size_t>(column)];
    }

    std::shared_ptr<const LayeredStore> below_;
    std::array<Table, env::column_count> tables_;
};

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
