// How much of a ledger's money is elsewhere: by its own books, and by those of the ledgers that
// have it. Unlike the totals, this includes payments under older rules. But it gives only one
// number for both directions, and one for all parts of a ledger.
#pragma once

#include <span>

#include "links/linked_ledger.h"

namespace holdfast::links {

class CrossLedgerBalance {
  public:
    /// Of `asset`, where it passes between these two. `all`: in which their other parts are found.
    /// Null: it cannot be counted, because a part is not among them, or genesis allows money to
    /// come from elsewhere.
    static Result<std::optional<CrossLedgerBalance>> between(LinkedLedger& one, LinkedLedger& other,
                                                             const Hash32& asset,
                                                             std::span<LinkedLedger* const> all);

    /// First the one that the money began on.
    [[nodiscard]] const std::vector<LinkedLedger*>& ledgers() const { return ledgers_; }
    /// A number for each ledger. Their sum, which wraps around, is the money that exists twice, or
    /// below zero the money that is missing.
    [[nodiscard]] Result<std::vector<U256>> read() const;

  private:
    CrossLedgerBalance(const Hash32& asset, const Hash32& holder,
                       std::vector<LinkedLedger*> ledgers)
        : asset_(asset), holder_(holder), ledgers_(std::move(ledgers)) {}

    Hash32 asset_;
    Hash32 holder_;  ///< under this name, the first ledger counts the others
    std::vector<LinkedLedger*> ledgers_;
};

}  // namespace holdfast::links
