// The members by the policy of genesis: what happens at the end of a block and of an epoch.
#pragma once

#include "chain/block.h"
#include "ledger/contracts/contract.h"

namespace holdfast::ledger {

/// The members if the epoch ended now. If they differ from `now`, the set has a new epoch number.
/// Never empty.
chain::MemberSet next_members(Host& host, Meter& meter, const chain::MemberSet& now,
                              const Rules& rules);

/// What a block does in addition to its transactions. With stakes, it counts turns and pays the
/// reward. In the last block of an epoch, it changes the members. It leaves no logs, because it
/// belongs to no transaction. `members` are in force for the block, and `parent` is the origin of
/// its parent.
void close_block(Host& host, const Rules& rules, const chain::MemberSet& members,
                 const chain::Origin& origin, const chain::Origin& parent);

}  // namespace holdfast::ledger
