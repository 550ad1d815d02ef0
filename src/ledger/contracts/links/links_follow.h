// Follows other ledgers' members, and checks proofs that these signed. With proof of work:
// links_work.h.
#pragma once

#include "chain/proofs/storage_proof.h"
#include "ledger/contracts/links/links_store.h"

namespace holdfast::ledger {

/// Starts with the members in the genesis. Changes nothing if the ledger is known.
Reason admit_ledger(LinksStore& store, const Rules& rules, ByteView genesis, Hash32& ledger);
Reason follow_ledger(LinksStore& store, const Rules& rules, const Hash32& ledger, ByteView step);
/// Fails unless one of the steps is the next one.
Reason follow_steps(LinksStore& store, const Rules& rules, const Hash32& ledger, ByteView steps);

/// A link that knows later members than those after this block cannot follow the recovery.
Height last_followed_block(const chain::Recovery& recovery, chain::RuleSet rules);

/// The state of a bundle on another ledger.
struct ForeignStatus {
    chain::BundleStatus status = chain::BundleStatus::unknown;
    uint64_t time = 0;      ///< of the proven block there, in seconds
    uint64_t counting = 0;  ///< see StatusRecord
    chain::RuleSet rules;   ///< of the block after the proven one
};
Reason read_status(LinksStore& store, const Rules& rules, const Hash32& ledger,
                   const Hash32& bundle, ByteView proof, ForeignStatus& found);

}  // namespace holdfast::ledger
