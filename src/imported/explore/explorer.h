// An imported chain in place of a node. It refuses every change.
#pragma once

#include "api/service/backend.h"
#include "ethereum/forks.h"

namespace holdfast::imported {

namespace errc {
inline constexpr Errc read_only{"explore.read_only"};
}  // namespace errc

class Explorer final : public api::Backend {
  public:
    /// The store must outlive it, and must not change. Errors: errc::no_chain.
    static Result<std::unique_ptr<Explorer>> open(const env::StateStore& store);

    [[nodiscard]] const ethereum::Forks& forks() const { return forks_; }

    // api::Backend
    [[nodiscard]] const chain::Genesis& genesis() const override { return genesis_; }
    [[nodiscard]] Hash32 genesis_hash() const override { return reader_.genesis(); }
    [[nodiscard]] ledger::LedgerView reader() const override { return reader_; }
    [[nodiscard]] ledger::BlockOverride next_block() const override { return next_block_; }
    void submit(ledger::TransactionPtr transaction, std::function<void(Status)> done) override;
    void submit_ready(ledger::TransactionPtr transaction,
                      std::function<void(Status)> done) override;
    void status(std::function<void(node::NodeStatus)> done) override;

  private:
    Explorer(ledger::LedgerView reader, ethereum::Forks forks);

    ledger::LedgerView reader_;
    ethereum::Forks forks_;
    chain::Header head_;
    Hash32 head_hash_;
    chain::Genesis genesis_;
    ledger::BlockOverride next_block_;
};

}  // namespace holdfast::imported
