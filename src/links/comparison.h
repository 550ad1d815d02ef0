// Compares what one ledger has sent with what another has received. The totals differ by what is in
// flight, and by what one of them has lost in a restart from a backup.
//
// Older rules keep no totals, and a backup can be older than the vote. So once a ledger has gone
// back, the result is fitted to the stock (cross_ledger_balance.h): correcting all of it then
// creates no money.
//
// The link keeps working meanwhile. Waiting until nothing is in flight would give exact numbers,
// but any account can keep a bundle open. So each amount is a lower bound, and exact at rest.
#pragma once

#include <set>

#include "links/books.h"
#include "links/differences.h"

namespace holdfast::links {

/// About one asset.
struct Finding {
    enum class Outcome : uint8_t {
        agrees,  ///< the open bundles explain the stock exactly
        differs,
        no_stock,     ///< the totals show no difference, but the stock was not counted
        no_moves,     ///< not all open bundles can be read
        unexplained,  ///< only the end of open bundles will show whether something is lost
    };
    Asset asset;
    Outcome outcome = Outcome::no_stock;
    /// Can be empty although it differs: then they are between other parts of the same ledger.
    std::vector<Difference> differences = {};
    U256 abroad = {};  ///< by the books of its home
    U256 in_flight = {};
};
std::vector<Difference> differences_in(const std::vector<Finding>& findings);

struct Comparison {
    Books& one;
    Books& other;
    std::vector<Books*> all;  ///< these two, and their other parts
    /// If a ledger has more open bundles, they are not read: then missing money is left out, and a
    /// debt includes money that the payer still holds.
    uint64_t open_max = UINT64_MAX;
    bool always_counts_stock = false;
};
/// In both directions, for the money of both, and for these issued assets.
Result<std::vector<Finding>> compare(const Comparison& comparison, const std::set<Hash32>& issued);

}  // namespace holdfast::links
