// From rules 6 on, a ledger waits for the statements of its sources after the decision.
//
// The coordinator decides what each ledger takes. The ledger that money comes from decides what is
// paid out: it reports its own `committed` once, after it has taken the money. The coordinator may
// lie, or restart from a backup and decide otherwise. Even then, no money appears that was not
// taken elsewhere, and none is lost in between.
//
// There are no circular waits: a ledger takes money on the coordinator's decision alone. No
// statement can be missing: a ledger that paid another participant keeps its `committed`
// permanently. So if it does not know a bundle after the deadline, it took nothing and never will.
//
// From rules 8 on, the coordinator waits too: a proof of `held` is not final, and would be valid
// again after the coordinator's restart. But a payer under older rules does not keep its
// `committed` for the coordinator, which would lose the payment if it waited for it.
#pragma once

#include "chain/bundle.h"

namespace holdfast::ledger {

/// The bit of a participant, by its position; 0 for any other ledger.
uint64_t participant_bit(const chain::Bundle& bundle, const Hash32& ledger);

/// Whether the move is between two ledgers under rules 8: then both add it to their totals.
/// Here and below, `total_keepers` is the field of StatusRecord.
bool is_counted(const chain::Bundle& bundle, const chain::Move& move, uint64_t total_keepers);

/// True if the move brings money or an account here, and needs the statement of the participant
/// that it comes from.
bool has_own_source(const chain::Bundle& bundle, const chain::Move& move, const Hash32& here,
                    uint64_t total_keepers);

/// The ledgers whose statements `here` needs after its own part, as bits by their position among
/// the participants. An account that gave only its consent gets `committed` once all ledgers that
/// pay anything have paid. If the bundle did not happen here, only money that can still arrive
/// matters.
uint64_t sources_of(const chain::Bundle& bundle, const Hash32& here, bool is_committed,
                    uint64_t total_keepers = 0);
/// Whether another ledger of the bundle, also its coordinator, can need the statement of `source`.
bool is_source(const chain::Bundle& bundle, const Hash32& source, uint64_t total_keepers = 0);

}  // namespace holdfast::ledger
