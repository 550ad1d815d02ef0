// Mean and deviation of the gaps, and the timeout that follows from them.
#include "health/phi_accrual.h"

#include <algorithm>
#include <cmath>

#include "health/limits.h"

namespace holdfast::health {
namespace {

/// Rounded down. A library's square root may differ from machine to machine.
int64_t root_of(int64_t square) {
    int64_t low = 0, high = int64_t{1} << 31;
    while (high - low > 1) {
        const int64_t middle = low + (high - low) / 2;
        (middle * middle <= square ? low : high) = middle;
    }
    return low;
}

}  // namespace

void PhiAccrual::add(Duration gap) {
    gaps_.at(count_++ % gaps_kept) = std::min(gap, Limits::gap_max);
}

PhiAccrual::GapStatistics PhiAccrual::spread(Duration gap_min, Duration deviation_min) const {
    const auto known = static_cast<int64_t>(std::min(count_, gaps_kept));
    if (known == 0) return {.mean = gap_min, .deviation = deviation_min};
    int64_t sum = 0, squares = 0;
    for (int64_t i = 0; i < known; ++i) sum += gaps_.at(static_cast<size_t>(i)).count();
    const int64_t mean = sum / known;
    for (int64_t i = 0; i < known; ++i) {
        const int64_t off = gaps_.at(static_cast<size_t>(i)).count() - mean;
        squares += off * off;
    }
    return {.mean = std::max(gap_min, Duration(mean)),
            .deviation = std::max(deviation_min, Duration(root_of(squares / known)))};
}

Duration PhiAccrual::timeout(Duration gap_min, Duration deviation_min) const {
    const auto [mean, deviation] = spread(gap_min, deviation_min);
    return mean + deviation * Limits::deviations_per_cent / 100;
}

double PhiAccrual::phi(Duration silence, Duration gap_min, Duration deviation_min) const {
    const auto [mean, deviation] = spread(gap_min, deviation_min);
    const double off =
        static_cast<double>((silence - mean).count()) / static_cast<double>(deviation.count());
    const double beyond = std::erfc(off / std::sqrt(2.0)) / 2;
    constexpr double phi_shown_max = 99;
    return beyond > 0 ? std::min(phi_shown_max, -std::log10(beyond)) : phi_shown_max;
}

}  // namespace holdfast::health
