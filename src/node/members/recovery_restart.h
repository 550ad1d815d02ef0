// The way back when all disks are lost: every member restarts from the same backup, as another
// instance of the ledger (chain/members/recovery_restart.h).
#pragma once

#include <map>
#include <string>

#include "node/members/recovery.h"

namespace holdfast::node {

/// From the last block in `store`, which stays as it is, with the members of that block.
/// `endpoints`: of members that have moved. `number` is random, so that two restarts from one
/// backup differ. Errors: errc::recovery_impossible, those of Ledger::open.
Result<RecoveryPlan> plan_restart(const env::StateView& store, const chain::Genesis& genesis,
                                  const std::map<NodeId, std::string>& endpoints,
                                  const Hash32& number);

}  // namespace holdfast::node
