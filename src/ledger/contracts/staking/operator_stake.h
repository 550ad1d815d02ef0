// What happens to an operator's own stake in its candidate when its account is replaced. In both
// cases, the stake still answers for earlier offences, and cannot be redelegated.
#pragma once

#include "ledger/contracts/staking/staking_store.h"

namespace holdfast::ledger {

/// With the old key's consent: its shares and its open withdrawals go to the new account.
Reason hand_over_stake(StakingStore& store, NodeId id, const Address& from, const Address& to);

/// It ends with the epoch.
inline constexpr std::string_view stake_cannot_leave = "the stake cannot leave in this epoch";
Reason refuse_to_unbond_all(StakingStore& store, const Rules& rules, NodeId id,
                            const Address& owner);
/// Without the old key's consent: its stake is unbonded, and only that key can withdraw it. If the
/// stake stayed, the new operator could have it slashed, and collect the accuser's reward.
void unbond_all(StakingStore& store, const Rules& rules, NodeId id, const Address& owner);

}  // namespace holdfast::ledger
