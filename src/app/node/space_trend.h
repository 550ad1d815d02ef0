// Predicts when a disk will be full, from how it has filled so far.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "base/time.h"

namespace holdfast::app {

inline constexpr uint64_t day_seconds = 24 * 60 * 60;
/// Early enough to warn the operator.
inline constexpr uint64_t disk_soon_full_seconds = 7 * day_seconds;

class SpaceTrend {
  public:
    /// Records the free space. Returns the seconds until only `reserve` is left, at the pace of the
    /// last day. Null in the first ten minutes, and if the disk does not fill.
    std::optional<uint64_t> note(Instant now, uint64_t free_bytes, uint64_t reserve);

  private:
    struct Sample {
        Instant at;
        uint64_t free_bytes = 0;
    };
    std::deque<Sample> samples_;
};

}  // namespace holdfast::app
