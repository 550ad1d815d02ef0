// Plans for several linked ledgers.
#pragma once

#include "sim/plan/plan.h"

namespace holdfast::sim {

/// Whether one ledger is lost as a whole (run/disasters.h), by the seed of the first plan.
bool has_disaster(uint64_t first_seed);
/// Each ledger has its own engine and size, whatever the options say. The last one may have proof
/// of work, or be a private ledger on the first: then it is part of that one's plan
/// (private_plans.h). Errors: those of draw_plan.
Result<std::vector<Plan>> draw_linked_plans(const PlanOptions& options, uint64_t ledgers);

}  // namespace holdfast::sim
