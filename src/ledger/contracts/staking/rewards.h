// The reward of a block, in addition to the tips, which go to the address in the payload.
#pragma once

#include "ledger/contracts/staking/staking_store.h"

namespace holdfast::ledger {

/// Issues the block reward to the stake of the proposer: to all owners of its shares, in
/// proportion. Pays nothing if there is no stake, or if no more can be issued.
void pay_block_reward(StakingStore& store, NodeId proposer, const U256& reward);

}  // namespace holdfast::ledger
