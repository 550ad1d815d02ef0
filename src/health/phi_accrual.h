// How long the silence of a peer must last before it counts, learnt from the gaps before: phi
// accrual [Hayashibara 2004]. It computes in whole microseconds, since a simulated run must be the
// same on every machine.
#pragma once

#include <array>
#include <cstddef>

#include "base/time.h"

namespace holdfast::health {

class PhiAccrual {
  public:
    /// The time between two signs of life in a row.
    void add(Duration gap);

    /// A longer silence has a phi above Limits::phi_max. It is never less than for gaps of
    /// `gap_min` that vary by `deviation_min`: without this minimum, the first short delay after a
    /// long regular time would count as a failure.
    [[nodiscard]] Duration timeout(Duration gap_min, Duration deviation_min) const;

    /// For display: -log10 of the chance that a gap like those before lasts so long.
    [[nodiscard]] double phi(Duration silence, Duration gap_min, Duration deviation_min) const;

  private:
    static constexpr size_t gaps_kept = 64;
    struct GapStatistics {
        Duration mean{}, deviation{};
    };
    [[nodiscard]] GapStatistics spread(Duration gap_min, Duration deviation_min) const;

    std::array<Duration, gaps_kept> gaps_{};
    size_t count_ = 0;  ///< of all gaps ever added
};

}  // namespace holdfast::health
