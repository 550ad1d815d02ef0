// Several linked ledgers, each in its own world, all with one time. Accounts move money between
// them, and relayers carry the proofs.
#pragma once

#include <span>

#include "sim/run/world.h"

namespace holdfast::sim {

/// How the bundles of a run ended.
struct BundleOutcomes {
    uint64_t committed = 0, aborted = 0, open = 0;
};

/// Adds the outcome of one of several ledgers, whose name then begins each violation.
void add_outcome(Outcome& sum, Outcome one, std::string_view ledger);

class Run;
/// Links these runs, and runs them to their end. Private ledgers among them are on the first one.
/// One outcome for all of them, with the sums of their numbers. The run ends with the first broken
/// rule. `ends` may be null.
Outcome link_and_run(std::vector<Run*> runs, BundleOutcomes* ends = nullptr);

/// The same for plans. It leaves out private ledgers: sim/private adds them.
Outcome run_linked(std::span<const Plan> plans, const RunOptions& options = {},
                   BundleOutcomes* ends = nullptr);

}  // namespace holdfast::sim
