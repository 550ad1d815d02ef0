// Limits the log lines about frequent events. Each line has the number of those left out.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "base/time.h"

namespace holdfast {

/// At most `lines_max` lines per `interval`, and only one if events were left out in the last one.
class LogGate {
  public:
    explicit LogGate(Duration interval, uint64_t lines_max = 1)
        : interval_(interval), lines_max_(lines_max) {}

    /// Null: write no line. Otherwise the number of events left out since the last line.
    std::optional<uint64_t> pass(Instant now) {
        if (!next_ || now >= *next_) {
            next_ = now + interval_;
            lines_left_ = silent_ > 0 ? 1 : lines_max_;
        }
        if (lines_left_ == 0) {
            ++silent_;
            return std::nullopt;
        }
        --lines_left_;
        return std::exchange(silent_, 0);
    }

    /// For something with a state, which `changed` or not. Call it regularly as well, so that the
    /// last line shows the final state. Null: write no line. Otherwise the number of changes since
    /// the last line.
    std::optional<uint64_t> admit(Instant now, bool changed) {
        if (changed) {
            const auto silent = pass(now);
            return silent ? std::optional(*silent + 1) : std::nullopt;
        }
        if (silent_ == 0 || now < *next_) return std::nullopt;
        next_ = now + interval_;
        lines_left_ = 0;
        return std::exchange(silent_, 0);
    }

  private:
    Duration interval_;
    uint64_t lines_max_;
    uint64_t lines_left_ = 0;
    std::optional<Instant> next_;  ///< when the next interval may start
    uint64_t silent_ = 0;
};

}  // namespace holdfast
