// How far a recovery has come, and who must act. The command prints it.
#pragma once

#include <variant>

#include "node/members/recovery.h"

namespace holdfast::node {

enum class RecoveryStage : uint8_t {
    collecting,  ///< a source blocks the plan, or its data is on the way
    too_few,     ///< the members that take part are no quorum
    gap,         ///< a journal does not continue any store
    comparing,   ///< this member has a plan, and the others must come to the same
    refusing,    ///< others have stored a plan that lacks blocks of this member
    confirming,  ///< the operator must confirm the plan
    storing,     ///< the plan is stored here, and a quorum must store it
    approving,   ///< operators may sign the plan
    ending,      ///< the outcome is known, and the others may still need this member
};

enum class SourceState : uint8_t {
    silent,
    runs,         ///< it is a member whose node runs, so it does not report its journal
    sending,      ///< its blocks or journals are on the way
    conflicting,  ///< its data is invalid, or contradicts another source's
    left_out,     ///< it is one of the above, and an operator has named it
    ready,        ///< all its data is here
    agrees,       ///< it has computed the same plan
    stored,       ///< it has stored the same plan
    stored_other,
};

struct SourceProgress {
    NodeId id;
    bool is_member = false;
    SourceState state = SourceState::silent;
    Height head = {};  ///< the last block of its store, unless it is silent
    std::string detail =
        {};  ///< of a conflict; or what a source that came late has beyond the plan
    bool operator==(const SourceProgress&) const = default;
};

struct PlanSummary {
    chain::Recovery recovery;
    WallMillis time_ms = 0;       ///< of its last block
    std::vector<Hash32> dropped;  ///< transactions that some source has, and the plan lacks
    /// The sources with a copy that could not be read to its end. What follows there is unknown.
    std::vector<NodeId> partly_read = {};
    bool has_gap = false;  ///< the same for a journal that no store leads to
    bool operator==(const PlanSummary&) const = default;
};

struct RecoveryProgress {
    RecoveryStage stage = RecoveryStage::collecting;
    Height certified;  ///< in this member's store
    /// The last block of an earlier recovery, if the store has not reached it.
    std::optional<Height> awaited;
    std::vector<SourceProgress> sources;  ///< members and observers, and standbys that are in reach
    std::string problem;                  ///< for `gap` and `refusing`; or this member's conflict
    std::optional<PlanSummary> plan;      ///< from `comparing` on
    std::vector<NodeId> not_approved;     ///< for `approving`: the members whose operators have not
    bool operator==(const RecoveryProgress&) const = default;
};

// How an exchange ends. Except for `ResumeLedger` and a final `ApplyPlan`, the caller acts, and
// then opens a new exchange.

/// No plan is needed: a quorum runs, or has its journals. Start the node, if necessary as one that
/// has lost its journal.
struct ResumeLedger {
    bool is_running = false;
};
/// Enough operators have approved the plan. Apply it, and then delete the RecoveryRecord.
struct ApplyPlan {
    RecoveryPlan plan;
    journal::JoinMode join_mode;
    /// False: the plan was approved without this member, and may lack blocks that it has. Compare
    /// them before applying it.
    bool is_own = false;
    bool is_final = false;  ///< the node can be started then
};
/// Only a snapshot can bring the store up to date. Keep a copy of the store, and allow snapshots.
struct NeedsSnapshot {};
using RecoveryOutcome = std::variant<ResumeLedger, ApplyPlan, NeedsSnapshot, Error>;

}  // namespace holdfast::node
