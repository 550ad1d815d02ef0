// Tries every schedule of the engines of a cluster, up to a bound. README.md explains the method.
#pragma once

#include <functional>

#include "base/result.h"
#include "sim/explore/exploration.h"
#include "sim/options/options.h"

namespace holdfast::sim {

namespace errc {
inline constexpr Errc cannot_explore{"sim.cannot_explore"};
}  // namespace errc

inline constexpr uint64_t explored_members_max = 5;

/// Calls `progress` now and then, unless it is null. Errors: errc::cannot_explore.
Result<Exploration> explore_engine(const EngineBounds& bounds,
                                   const std::function<void(const Exploration&)>& progress = {});

}  // namespace holdfast::sim
