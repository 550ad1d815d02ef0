// Recovery after the loss of all disks: every member restarts from the same backup, as another
// instance of the ledger (chain/members/recovery.h).
#pragma once

#include <map>
#include <string>

#include "node/members/recovery.h"

namespace holdfast::node {

/// Executes what the journals have after the last block of `scratch`, and returns those payloads.
/// Some may never have been decided, so `scratch` is an overlay of the real store. Errors:
/// consensus::errc::salvage_gap, errc::recovery_impossible, those of Ledger::open.
Result<std::vector<consensus::Ordered>> replay_journals(
    env::StateStore& scratch, const chain::Genesis& genesis, const consensus::Salvage& salvage,
    std::span<const consensus::JournalRecords> journals, consensus::GapPolicy gap);

/// Executes those payloads of the plan that follow the last block of `scratch`, as
/// `apply_recovery` would. Errors: those of Ledger::open.
Status replay_tail(env::StateStore& scratch, const chain::Genesis& genesis,
                   const RecoveryPlan& plan);

/// Plans a restart after the last block in `store`, with the members of that block. The store is
/// not changed. `endpoints` has the new addresses of members that have moved. `number` must be
/// random, so that two restarts from one backup differ. Errors: errc::recovery_impossible, those of
/// Ledger::open.
Result<RecoveryPlan> plan_restart(const env::StateView& store, const chain::Genesis& genesis,
                                  const std::map<NodeId, std::string>& endpoints,
                                  const Hash32& number);

}  // namespace holdfast::node
