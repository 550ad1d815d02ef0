// Visits enough worlds (world.h) that every schedule within the bounds lies in one of them.
#pragma once

#include "sim/explore/world.h"

namespace holdfast::sim::explore {

using Visit = std::function<void(const World&)>;

/// Adds its numbers and its verdict to `result`. Calls `visit` for each world, unless it is null.
void search(Moves& moves, Exploration& result, const Visit& visit);

}  // namespace holdfast::sim::explore
