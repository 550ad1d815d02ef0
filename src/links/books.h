// What a comparison reads of one ledger: the state of its links contract. Relayers take it from a
// node's newest block (linked_ledger.h), and an audit from proofs about one block.
#pragma once

#include <functional>
#include <map>
#include <span>

#include "chain/bundle.h"
#include "ledger/queries/next_steps.h"

namespace holdfast::links {

class Books {
  public:
    Books() = default;
    virtual ~Books() = default;
    Books(const Books&) = delete;
    Books& operator=(const Books&) = delete;

    [[nodiscard]] virtual const std::string& name() const = 0;
    /// Hash of its genesis.
    [[nodiscard]] virtual const Hash32& ledger() const = 0;
    /// What another ledger needs to admit it.
    virtual Result<Bytes> encoded_genesis() = 0;
    /// Whether it has restarted from a backup, or recovered after a lost quorum.
    virtual Result<bool> has_gone_back() = 0;

    /// Of its links contract: a value for each key.
    virtual Result<std::vector<U256>> slots(std::span<const Hash32> keys) = 0;
    virtual Result<U256> contract_balance() = 0;
    /// All bundles that it has not forgotten, except those that `is_known`.
    virtual Result<std::map<Hash32, chain::Bundle>> open_bundles(
        const std::function<bool(const Hash32&)>& is_known) = 0;
    /// As other ledgers can learn them, which can be older than the slots.
    virtual Result<std::vector<ledger::BundlePart>> parts(const std::vector<Hash32>& bundles) = 0;

    Result<U256> slot(const Hash32& key);
    /// Of the ledger that its money comes from.
    Result<Hash32> money();
    /// The balance of its links contract in genesis.
    Result<U256> first_reserve();

  private:
    std::optional<U256> first_reserve_;
};

}  // namespace holdfast::links
