// The cost of a lie for a candidate and its delegators.
#pragma once

#include "ledger/contracts/staking/staking_store.h"

namespace holdfast::ledger {

/// Takes `slash_per_mille` of the candidate's stake, and of stake that was taken back in the epoch
/// of the lie or later, since it was still there then. The accuser gets a share if genesis says so,
/// and the rest is burnt. At the end of the epoch, the candidate leaves and goes to jail. After
/// `offences_max` proven lies, it is excluded permanently. From rules 8 on, no stake is cut more
/// often than that: a candidate can sign any number of lies, at the cost of its delegators.
void punish_candidate(StakingStore& store, const Rules& rules, NodeId id, uint64_t offence_epoch,
                      uint64_t offences, const Address& accuser);

/// Sends the candidate to jail from the next epoch on, or extends its time there.
void jail(StakingStore& store, const Rules& rules, NodeId id, uint64_t epoch);

}  // namespace holdfast::ledger
