// Recovery after the permanent loss of a quorum (chain/members/recovery.h): finds the block from
// which the ledger can continue, and lets a stopped node continue from there. The application
// passes stores and journals. No node may run meanwhile.
#pragma once

#include "chain/genesis/genesis.h"
#include "chain/members/recovery.h"
#include "consensus/salvage.h"
#include "env/state_store.h"
#include "journal/journal.h"
#include "node/shared/messages.h"

namespace holdfast::node {

namespace errc {
inline constexpr Errc recovery_impossible{
    "recovery.impossible"};  ///< no member is left, or none is lost
inline constexpr Errc recovery_malformed{"recovery.malformed"};  ///< not a valid plan
}  // namespace errc

/// The plan that the operators approve, with the payloads that it needs.
struct RecoveryPlan {
    /// All recoveries of this ledger, the oldest first. The last one is the one to approve.
    chain::Recoveries recoveries;
    Height tail_from;  ///< the height of the first payload in `tail`
    /// The payloads that the journals have beyond the planner's store, up to the recovery's block.
    /// No store may have executed them, so the plan carries them to each member. Some may never
    /// have been decided: only the approval makes them final.
    std::vector<consensus::Ordered> tail;
    /// The same as blocks, in a plan of `holdfast recover`. No file has them.
    std::vector<SyncBlock> blocks = {};
    [[nodiscard]] chain::Recovery& newest() { return recoveries.back(); }
    [[nodiscard]] const chain::Recovery& newest() const { return recoveries.back(); }
};

/// Executes what the journals have beyond `store`, in memory, and plans a recovery after the last
/// of those blocks, without the `lost` members. `store` must be the remaining store with the newest
/// block, and is not changed. The plan has no approvals yet. Errors: errc::recovery_impossible,
/// consensus::errc::salvage_gap, those of Ledger::open.
Result<RecoveryPlan> plan_recovery(const env::StateView& store, const chain::Genesis& genesis,
                                   const consensus::Salvage& salvage,
                                   std::span<const consensus::JournalRecords> journals,
                                   std::span<const NodeId> lost,
                                   consensus::GapPolicy gap = consensus::GapPolicy::refuse);

/// Makes a stopped node's store adopt the plan. The store executes the payloads that it lacks. If
/// it is too far behind for them, the recovery takes effect when the node has fetched its block.
/// Set the old journal aside first: the next journal must name the new instance. Errors: those of
/// Ledger::adopt.
Status apply_recovery(env::StateStore& store, const chain::Genesis& genesis,
                      const RecoveryPlan& plan);

/// How the journal of the new instance begins. A node that still has its journal has never voted in
/// that instance, so it may vote at once. A node that has lost its journal may have voted there, so
/// it must rejoin.
inline journal::JoinMode join_mode_after(bool has_journal) {
    return has_journal ? journal::JoinMode::newborn : journal::JoinMode::rejoin;
}

Bytes encode(const RecoveryPlan& plan);
/// Errors: errc::recovery_malformed.
Result<RecoveryPlan> decode_recovery_plan(ByteView bytes);

}  // namespace holdfast::node
