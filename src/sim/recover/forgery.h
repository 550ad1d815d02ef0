// What a dishonest member of a ledger with `bft` reports in a recovery. It has its real keys, and
// knows the newest honest store. It wants a block of its own after that store's blocks, or in the
// place of those that have no certificate.
#pragma once

#include "consensus/salvage.h"
#include "sim/combined/site.h"

namespace holdfast::sim {

struct Forgery {
    /// Proposals in its own turns, with its votes, and with certificates that only it has signed.
    consensus::JournalRecords journal;
    std::shared_ptr<env::MemoryStore> store;
    bool claims_block = false;  ///< the store ends with a block that no other member has seen
};

Forgery forge_copy(const LedgerSite& site, NodeId forger, const env::StateView& honest,
                   Random& random);

}  // namespace holdfast::sim
