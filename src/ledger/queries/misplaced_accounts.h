// Whose money lies on this ledger though he belongs to another part: for whoever brings it there.
#pragma once

#include "ledger/reader.h"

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

/// Those whom the transactions from block `from` on name, as many blocks as fit one answer. The
/// ledger keeps accounts by the hashes of their addresses, so it cannot list them; whom contracts
/// alone have paid is found once somebody asks for him. `genesis` has its accounts, and is read for
/// block 0 only.
MisplacedPage find_misplaced(const LedgerView& reader, Height from,
                             const std::function<Result<chain::Genesis>()>& genesis);

}  // namespace holdfast::ledger
