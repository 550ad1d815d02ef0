// How much of a ledger's money is elsewhere: by its own books, and by those of the ledgers that
// have it. Unlike the totals, this includes payments under older rules. But it gives only one
// number for both directions, and one for all parts of a ledger.
#pragma once

#include <span>

#include "links/books.h"

namespace holdfast::links {

class CrossLedgerBalance {
  public:
    /// The balance of `asset` where it passes between these two ledgers. Their other parts are
    /// looked up in `all`. Returns null if the stock cannot be counted: the asset's home or one of
    /// the parts is not in `all`, or a genesis lets an account declare that money is elsewhere.
    static Result<std::optional<CrossLedgerBalance>> between(Books& one, Books& other,
                                                             const Hash32& asset,
                                                             std::span<Books* const> all);

    /// The ledgers whose numbers `read` returns. The first is the one on which the money was
    /// created.
    [[nodiscard]] const std::vector<Books*>& ledgers() const { return ledgers_; }
    /// A number for each ledger. The first is the negative of what has left the money's home, and
    /// each other is what that ledger has paid out. Their sum wraps around. Above zero, it is the
    /// money that exists twice, and below zero the money that is missing.
    [[nodiscard]] Result<std::vector<U256>> read() const;

  private:
    CrossLedgerBalance(const Hash32& asset, const Hash32& holder, std::vector<Books*> ledgers)
        : asset_(asset), holder_(holder), ledgers_(std::move(ledgers)) {}

    Hash32 asset_;
    /// The name under which the first ledger counts what it has sent: the other ledger, or the
    /// common account of all parts.
    Hash32 holder_;
    std::vector<Books*> ledgers_;
};

/// Whether this money can pass directly between the two: to and from its home, between parts, or by
/// an allowance.
Result<bool> can_money_pass(Books& one, Books& other, const Hash32& money);

}  // namespace holdfast::links
