// Recovery after the permanent loss of a quorum (chain/members/recovery.h): finds the block from
// which the ledger can continue, and lets a stopped node continue from there. The application
// passes stores and journals. No node may run meanwhile.
#pragma once

#include "chain/genesis/genesis.h"
#include "chain/members/recovery.h"
#include "consensus/salvage.h"
#include "env/state_store.h"
#include "journal/journal.h"

namespace holdfast::node {

namespace errc {
inline constexpr Errc recovery_impossible{
    "recovery.impossible"};  ///< no member is left, or none is lost
inline constexpr Errc recovery_malformed{"recovery.malformed"};  ///< not a valid plan
}  // namespace errc

/// The plan that the operators approve, with the payloads that it needs.
struct RecoveryPlan {
    chain::Recoveries recoveries;          ///< all of this ledger; the newest is the one to approve
    Height tail_from;                      ///< height of the first of...
    std::vector<consensus::Ordered> tail;  ///< ...the payloads that no store may hold yet
    [[nodiscard]] chain::Recovery& newest() { return recoveries.back(); }
    [[nodiscard]] const chain::Recovery& newest() const { return recoveries.back(); }
};

/// `store` has the newest block of all remaining stores, and is not changed. Errors:
/// errc::recovery_impossible, consensus::errc::salvage_gap, those of Ledger::open.
Result<RecoveryPlan> plan_recovery(const env::StateView& store, const chain::Genesis& genesis,
                                   const consensus::Salvage& salvage,
                                   std::span<const consensus::JournalRecords> journals,
                                   std::span<const NodeId> lost,
                                   consensus::GapPolicy gap = consensus::GapPolicy::refuse);

/// A stopped node's store adopts the plan, at once or when the node has reached its block. Set the
/// old journal aside first. The next one must name the new instance. Errors: those of
/// Ledger::adopt.
Status apply_recovery(env::StateStore& store, const chain::Genesis& genesis,
                      const RecoveryPlan& plan);

/// A node that never voted in the new instance starts there as a newborn. One that lost its journal
/// may have voted.
inline journal::JoinMode join_mode_after(bool has_journal) {
    return has_journal ? journal::JoinMode::newborn : journal::JoinMode::rejoin;
}

Bytes encode(const RecoveryPlan& plan);
/// Errors: errc::recovery_malformed.
Result<RecoveryPlan> decode_recovery_plan(ByteView bytes);

}  // namespace holdfast::node
