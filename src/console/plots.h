// The history as pictures. Each has a sentence and a table for screen readers.
#pragma once

#include <array>
#include <span>

#include "console/frame.h"
#include "console/history.h"

namespace holdfast::console {

/// The time that plots show.
struct PlotRange {
    std::string_view name;  ///< in the query
    uint64_t step_ms = 0;
    size_t count = 0;

    /// Those that end with the step in which the samples before `until_ms` are.
    [[nodiscard]] TimeBuckets steps(WallMillis until_ms) const;
};
inline constexpr std::array plot_ranges{
    PlotRange{"minutes", sample_ms, 60}, PlotRange{"hour", 60'000, 60},
    PlotRange{"day", 1'200'000, 72}, PlotRange{"week", 7'200'000, 84}};
/// The first one, if none has this name.
const PlotRange& plot_range(std::string_view name);

/// As HTML. `steps`: those of `range`. live.js sends the version of the plots that it has, and
/// while that is still right, they are left out.
std::string plots_of(std::span<const Sample> steps, WallMillis until_ms, const Texts& texts,
                     const Links& links);

}  // namespace holdfast::console
