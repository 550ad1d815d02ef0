// Measures how long views last, and compares this member's own disk with that. It uses only the
// member's own clock and certificates, so no claim of a peer can make the disk seem slow.
#pragma once

#include <deque>

#include "consensus/engine.h"

namespace holdfast::bft {

class Pace {
  public:
    /// Another member's proposal was notarized this long after it arrived.
    void on_notarized(Duration took);
    /// A view has ended, in whichever way, this long after it began.
    void on_view_ended(Duration lasted);
    void on_persist(consensus::Token token, Instant now);
    /// A sync that takes less than `slow_min` never counts as slow.
    void on_durable(consensus::Token token, Instant now, Duration slow_min);

    /// A view that lasts longer is unusually long. Null before the first one has ended.
    [[nodiscard]] std::optional<Duration> long_view() const;
    /// Several syncs in a row took far longer than views last.
    [[nodiscard]] bool is_disk_slow() const { return is_disk_slow_; }
    /// When the oldest unsynced record has waited far longer than views last, and `wait_min` at
    /// least. Null if no record waits, or if too few views were measured.
    [[nodiscard]] std::optional<Instant> disk_hangs_at(Duration wait_min) const;

  private:
    struct Write {
        consensus::Token token;
        Instant at;
    };

    std::optional<Duration> usual_view_;  ///< a moving average of whole views
    std::deque<Duration> view_times_;     ///< from a proposal to its notarization
    std::optional<Duration> slow_sync_;   ///< a multiple of their median
    std::deque<Write> writes_;            ///< not durable yet
    bool is_disk_slow_ = false;
    unsigned contrary_syncs_ = 0;  ///< in a row, that contradict `is_disk_slow_`
};

}  // namespace holdfast::bft
