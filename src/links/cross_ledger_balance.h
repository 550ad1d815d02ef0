// How much of a ledger's money is elsewhere: by its own books, and by those of the ledgers that
// have it. Unlike the totals, this includes payments under older rules. But it gives only one
// number for both directions, and one for all parts of a ledger.
#pragma once

#include <span>

#include "links/books.h"

namespace holdfast::links {

class CrossLedgerBalance {
  public:
    /// Of `asset`, where it passes between these two. `all`: in which their other parts are found.
    /// Null: it cannot be counted, because a part is not among them, or genesis allows money to
    /// come from elsewhere.
    static Result<std::optional<CrossLedgerBalance>> between(Books& one, Books& other,
                                                             const Hash32& asset,
                                                             std::span<Books* const> all);

    /// First the one that the money began on.
    [[nodiscard]] const std::vector<Books*>& ledgers() const { return ledgers_; }
    /// A number for each ledger. Their sum, which wraps around, is the money that exists twice, or
    /// below zero the money that is missing.
    [[nodiscard]] Result<std::vector<U256>> read() const;

  private:
    CrossLedgerBalance(const Hash32& asset, const Hash32& holder, std::vector<Books*> ledgers)
        : asset_(asset), holder_(holder), ledgers_(std::move(ledgers)) {}

    Hash32 asset_;
    Hash32 holder_;  ///< under this name, the first ledger counts the others
    std::vector<Books*> ledgers_;
};

/// Directly: to and from its home, between parts, or by an allowance.
Result<bool> can_money_pass(Books& one, Books& other, const Hash32& money);

}  // namespace holdfast::links
