// A shared ledger and the private ledgers of some of its members, each in its own world, all with
// one time.
#pragma once

#include "sim/run/world.h"

namespace holdfast::sim {

/// One outcome for all of them, with the sums of their numbers. The run ends with the first broken
/// rule. A plan without private ledgers runs alone, as in `run_plan`.
Outcome run_with_private_ledgers(const Plan& plan, const RunOptions& options = {});

/// As `run_linked`, and the private ledgers of the first plan are linked with all others.
Outcome run_linked_with_private_ledgers(std::span<const Plan> plans,
                                        const RunOptions& options = {});

}  // namespace holdfast::sim
