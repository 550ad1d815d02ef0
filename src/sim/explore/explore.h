// Tries every schedule of the engines of a cluster, up to a bound. README.md explains the method.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "sim/options/options.h"

namespace holdfast::sim {

/// A broken rule, and how to get there from the start.
struct Counterexample {
    enum class Kind : uint8_t { safety, progress, check };
    Kind kind = Kind::safety;
    std::string rule;                   ///< its name, such as "agreement"; "CHECK" for a CHECK
    std::string what;                   ///< one line
    std::vector<std::string> schedule;  ///< one line a step, for people
};

/// The result of trying every schedule up to a bound. Plain values.
struct Exploration {
    uint64_t states = 0;       ///< of the whole system, each counted once
    uint64_t part_states = 0;  ///< of single members or ledgers
    uint64_t steps = 0;        ///< that production code executed
    /// Why there is no verdict, such as a limit that was reached. Empty if there is one.
    std::string incomplete;
    std::optional<Counterexample> violation;
};

namespace errc {
inline constexpr Errc cannot_explore{"sim.cannot_explore"};
}  // namespace errc

inline constexpr uint64_t explored_members_max = 5;

/// Calls `progress` now and then, unless it is null. Errors: errc::cannot_explore.
Result<Exploration> explore_engine(const EngineBounds& bounds,
                                   const std::function<void(const Exploration&)>& progress = {});

}  // namespace holdfast::sim
