// Compares what one ledger has sent with what another has received. The totals differ by the money
// in flight, and by what one of them has lost in a restart from a backup.
//
// Older rules keep no totals, and a backup can be older than the vote. So once a ledger has gone
// back, the result is fitted to the stock (cross_ledger_balance.h): correcting all of it then
// creates no money.
//
// The link keeps working meanwhile. Waiting until nothing is in flight would give exact numbers,
// but any account can keep a bundle open. So each amount is a lower bound, and exact at rest.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/u256.h"

namespace holdfast::links {

class LinkedLedger;

struct Difference {
    enum class Kind : uint8_t {
        debt,     ///< the payer has lost payments that the receiver has credited
        missing,  ///< the receiver has lost payments that the payer has taken
    };
    struct Side {
        Hash32 ledger;
        std::string name;
        bool operator==(const Side&) const = default;
    };
    Kind kind = Kind::debt;
    Side payer, receiver;
    Side money;  ///< the ledger that it began on
    U256 amount;
    bool operator==(const Difference&) const = default;

    /// The ledger that has lost blocks, and must correct this.
    [[nodiscard]] const Side& debtor() const { return kind == Kind::debt ? payer : receiver; }
    [[nodiscard]] const Side& other() const { return kind == Kind::debt ? receiver : payer; }
};
std::string_view to_string(Difference::Kind kind);

/// In both directions, and for the money of both. `all`: these two, and their other parts. If a
/// ledger has more than `open_max` open bundles, they are not read: then missing money is left out,
/// and a debt includes money that the payer still holds.
Result<std::vector<Difference>> differences_between(LinkedLedger& one, LinkedLedger& other,
                                                    std::span<LinkedLedger* const> all,
                                                    uint64_t open_max);

}  // namespace holdfast::links
