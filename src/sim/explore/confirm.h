// A world (world.h) mixes facts from states of one member that exclude each other. So a rule that
// is broken there is only a suspicion, until a real run breaks it too.
#pragma once

#include "sim/explore/progress.h"
#include "sim/explore/world.h"

namespace holdfast::sim::explore {

/// A schedule within the promises of `world`, from which no single step can be left out. Null if
/// none is found. With `progress`, a run that ends where no progress is possible counts too.
std::optional<Counterexample> confirm(const World& world, Moves& moves, Histories& histories,
                                      Progress* progress);

}  // namespace holdfast::sim::explore
