// Executes each transaction of an imported block a second time, by the rules of a future ledger,
// and reports those that would end differently there. Each one starts from the old network's state,
// so one difference does not cause others.
#pragma once

#include <set>

#include "ledger/ledger_view.h"

namespace holdfast::imported {

struct Difference {
    Height block;
    Hash32 transaction;
    std::string what;
};

class Rehearsal {
  public:
    explicit Rehearsal(chain::Genesis future) : future_(std::move(future)) {}

    /// `chain` is the imported one. Errors: ledger::errc::unknown_height.
    Result<std::vector<Difference>> rehearse(const ledger::LedgerView& chain, Height height);

    [[nodiscard]] uint64_t transactions() const { return transactions_; }
    /// The accounts that would need a role on the ledger: all senders, and whether each has created
    /// a contract.
    [[nodiscard]] const std::map<Address, bool>& senders() const { return senders_; }
    /// Contracts that have destroyed themselves in a later transaction than their creation.
    [[nodiscard]] size_t destroyed_contracts() const { return destroyed_.size(); }

  private:
    std::set<Address> destroyed_;
    chain::Genesis future_;
    uint64_t transactions_ = 0;
    std::map<Address, bool> senders_;
};

}  // namespace holdfast::imported
