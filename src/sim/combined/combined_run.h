// A run in which features and events are drawn together: see README.md. The seed determines it.
#pragma once

#include "sim/plan/outcome.h"

namespace holdfast::sim {

/// The coverage points of the result are the pairs that were reached (aspects.h).
Outcome run_combination(uint64_t seed);

}  // namespace holdfast::sim
