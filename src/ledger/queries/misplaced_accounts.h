// Finds accounts that have money on this ledger but belong to another part, so it can be moved.
#pragma once

#include "ledger/ledger_view.h"

namespace holdfast::ledger {

struct MisplacedAccount {
    Address account;
    U256 balance;
    Hash32 home;  ///< where it belongs
    bool operator==(const MisplacedAccount&) const = default;
};
struct MisplacedPage {
    std::vector<MisplacedAccount> accounts;  ///< by ascending address
    /// With their code here, though the ring has them elsewhere: money for them may be there.
    std::vector<Address> contracts;
    Height next;  ///< where to go on; above the head: that was all
};

/// The accounts that transactions from block `from` on name, as many blocks as fit one answer. The
/// ledger keeps accounts by the hashes of their addresses, so it cannot list them. An account that
/// only contracts have paid is found when a client queries it. `genesis` has its accounts, and is
/// read for block 0 only.
MisplacedPage find_misplaced(const LedgerView& reader, Height from,
                             const std::function<Result<chain::Genesis>()>& genesis);

}  // namespace holdfast::ledger
