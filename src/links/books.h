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
    /// The hash of the ledger's genesis, by which other ledgers know it.
    [[nodiscard]] virtual const Hash32& ledger() const = 0;
    /// The genesis in the form that another ledger needs to admit this one.
    virtual Result<Bytes> encoded_genesis() = 0;
    /// Whether it has restarted from a backup, or recovered after a lost quorum.
    virtual Result<bool> has_gone_back() = 0;

    /// The values of these storage slots of its links contract, in the order of the keys.
    virtual Result<std::vector<U256>> slots(std::span<const Hash32> keys) = 0;
    /// The balance of the links contract's own account.
    virtual Result<U256> contract_balance() = 0;
    /// All bundles that the ledger has not forgotten, by name, except those for which `is_known` is
    /// true. A bundle whose moves the node cannot read is left out.
    virtual Result<std::map<Hash32, chain::Bundle>> open_bundles(
        const std::function<bool(const Hash32&)>& is_known) = 0;
    /// The status of each bundle as other ledgers can prove it. That can be older than the slots,
    /// because a proof needs a certified or final block.
    virtual Result<std::vector<ledger::BundlePart>> parts(const std::vector<Hash32>& bundles) = 0;

    Result<U256> slot(const Hash32& key);
    /// The asset that its accounts hold as their balance. It is named after the ledger on which
    /// that money was created, which can be another one.
    Result<Hash32> money();
    /// The balance of its links contract in genesis.
    Result<U256> first_reserve();

  private:
    std::optional<U256> first_reserve_;
};

}  // namespace holdfast::links
