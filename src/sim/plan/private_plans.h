// Plans for a ledger that keeps private ones of some of its members. One plan has the faults and
// the clients of all, so that it is one scenario, and can be minimized: node 2 of the first private
// ledger is node 102 there, and node 100 stands for all of them.
#pragma once

#include "sim/plan/plan.h"

namespace holdfast::sim {

/// `Plan::private_ledgers`: how many some members keep on this one. `Plan::ledger`: the number of a
/// private one, from 1 on, which is part of its chain id: so no transaction is valid on two.
inline constexpr uint64_t private_ids = 100;

/// Whether the plan has a private ledger to which this node may belong.
bool is_private(const Plan& plan, NodeId node);

/// Errors: those of draw_plan.
Result<Plan> draw_shared_plan(const PlanOptions& options, uint64_t private_ledgers);

/// The parts of such a plan: that of the shared ledger, and of each private one, from 1 on.
Plan shared_part(const Plan& plan);
Plan private_part(const Plan& plan, uint64_t number);

}  // namespace holdfast::sim
