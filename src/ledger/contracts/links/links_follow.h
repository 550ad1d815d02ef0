// Follows the members of other ledgers, and checks the statements that they have signed.
// links_work.h does the same for ledgers with proof of work.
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
    uint64_t time = 0;  ///< of the proven block there, in seconds
    /// That ledger's StatusRecord::total_keepers. It is 0 if this ledger keeps no totals.
    uint64_t total_keepers = 0;
    /// Whether both ledgers have rules 8. That ledger has them from the block after the proven one.
    bool keeps_totals = false;
};
/// Checks a statement of `ledger` about the bundle. If the gas runs out, there may be no reason,
/// and `found` stays unknown.
Reason read_status(LinksStore& store, const Rules& rules, const Hash32& ledger,
                   const Hash32& bundle, ByteView proof, ForeignStatus& found);

}  // namespace holdfast::ledger
