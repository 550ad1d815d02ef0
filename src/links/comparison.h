// Compares what one ledger has sent with what another has received. The two differ by the payments
// in flight, and by what one ledger has lost in a restart from a backup.
//
// The link keeps working meanwhile. Waiting until nothing is in flight would give exact numbers,
// but any account can keep a bundle open. So each amount is a lower bound, and is exact at rest.
#pragma once

#include <set>

#include "links/books.h"
#include "links/differences.h"

namespace holdfast::links {

/// What a comparison has found about one asset. It has two sources:
/// - The *totals*. From rules 8 on, each ledger counts what it has sent to each other ledger, and
///   what it has received from it. They show which ledger has lost which half of a payment.
/// - The *stock*: how much of the asset is abroad by the books of its home, against how much the
///   other ledgers have (cross_ledger_balance.h). It exists under all rules, but is only one number
///   for both directions.
///
/// A backup can be older than the vote for rules 8, and its totals then miss payments. So once a
/// ledger has gone back, the differences of the totals are fitted to the stock. Correcting all of
/// them then creates no money.
struct Finding {
    enum class Outcome : uint8_t {
        agrees,       ///< the open bundles explain the stock exactly
        differs,      ///< at least one difference is certain
        no_stock,     ///< the totals show no difference, but the stock was not counted
        no_moves,     ///< no difference is certain, and not all open bundles can be read
        unexplained,  ///< only the end of open bundles will show whether something is lost
    };
    Asset asset;
    Outcome outcome = Outcome::no_stock;
    /// It can be empty although the outcome is `differs`. The differences are then between other
    /// parts of the same ledger than the two that were compared.
    std::vector<Difference> differences = {};
    U256 abroad = {};     ///< by the books of the asset's home; 0 if the stock was not counted
    U256 in_flight = {};  ///< in open bundles that have not arrived yet
};
std::vector<Difference> differences_in(const std::vector<Finding>& findings);

struct Comparison {
    Books& one;
    Books& other;
    std::vector<Books*> all;  ///< these two, and their other parts
    /// If a ledger has more open bundles than this, none is read. Missing money is then not
    /// reported, since it may be in flight. A debt then includes money that the payer still holds.
    uint64_t open_max = UINT64_MAX;
    /// Otherwise the stock is counted only if one of the ledgers has gone back.
    bool always_counts_stock = false;
};
/// Compares both directions, for the money of both ledgers and for these issued assets.
Result<std::vector<Finding>> compare(const Comparison& comparison, const std::set<Hash32>& issued);

}  // namespace holdfast::links
