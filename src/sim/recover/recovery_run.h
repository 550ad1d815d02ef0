// The history of a ledger that suffers one to three disasters, and recovers from each with the real
// exchange of `holdfast recover`. The seed decides everything. README.md lists what is drawn.
#pragma once

#include "sim/plan/outcome.h"

namespace holdfast::sim {

/// `faults` of the outcome counts the situations that the run has reached.
Outcome run_recoveries(uint64_t seed);

}  // namespace holdfast::sim
