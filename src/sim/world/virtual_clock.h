// A machine's clocks: one that drifts and one that also jumps.
#pragma once

#include "env/clock.h"
#include "sim/world/schedule.h"

namespace holdfast::sim {

class VirtualClock final : public env::Clock {
  public:
    explicit VirtualClock(const Schedule& schedule) : schedule_(schedule) {}

    [[nodiscard]] Instant now() const override {
        return base_ + (schedule_.now() - anchor_) * rate_ / 1000;
    }
    [[nodiscard]] WallMillis wall_millis() const override {
        constexpr int64_t start_ms = 1'700'000'000'000;
        const int64_t ms = start_ms + now().time_since_epoch() / 1ms + wall_offset_ms_;
        return static_cast<WallMillis>(ms);
    }
    /// Real time at which this clock will show `local`.
    [[nodiscard]] Duration when(Instant local) const {
        if (local <= now()) return schedule_.now();
        return anchor_ + ((local - base_) * 1000 + Duration(rate_ - 1)) / rate_;
    }
    /// Runs `per_mille` of real time from now on; above 0.
    void set_rate(int64_t per_mille) {
        base_ = now();
        anchor_ = schedule_.now();
        rate_ = per_mille;
    }
    void step_wall(int64_t ms) { wall_offset_ms_ += ms; }
    /// So much more time has passed, on both clocks and in the world.
    void leap(Duration time) {
        base_ += time;
        leapt_ += time;
    }
    /// The operator corrects the wall clock.
    void correct_wall_clock() {
        wall_offset_ms_ = (Instant(start + leapt_ + schedule_.now()) - now()) / 1ms;
    }

  private:
    const Schedule& schedule_;
    static constexpr Duration start{1'000'000};
    Instant base_{start};
    Duration anchor_{}, leapt_{};
    int64_t rate_ = 1000;
    int64_t wall_offset_ms_ = 0;
};

}  // namespace holdfast::sim
