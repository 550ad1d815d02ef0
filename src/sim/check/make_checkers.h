// The checkers of a run.
#pragma once

#include "sim/plan/observer.h"

namespace holdfast::sim {

/// All that apply to the engine of the plan.
std::vector<std::unique_ptr<Checker>> make_checkers(const RunView& stage);

}  // namespace holdfast::sim
