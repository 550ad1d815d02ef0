// A world (world.h) mixes facts from states of one member that exclude each other. So a rule that
// is broken there is only a suspicion, until a real schedule breaks it too.
#pragma once

#include "sim/explore/progress.h"
#include "sim/explore/world.h"

namespace holdfast::sim::explore {

struct Suspicion {
    std::vector<Cause> causes;
    /// If there is no progress: the states that show it.
    std::optional<Tuple> stuck;
};

/// The shortest schedule within the promises of `world` that uses only facts behind the suspicion,
/// or else any of its facts. Null if none is found.
std::optional<Counterexample> confirm(const World& world, const Suspicion& suspicion, Moves& moves,
                                      Histories& histories);

}  // namespace holdfast::sim::explore
