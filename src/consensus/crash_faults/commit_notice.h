// When a leader tells its followers what is committed. Usually at once, so that each node answers
// its clients as early as possible. If no client of theirs waits, the notice may travel with the
// next payload instead: that saves one message in three.
#pragma once

#include <algorithm>
#include <optional>

#include "base/time.h"

namespace holdfast::consensus {

/// `Place` is an index or a slot.
template <class Place>
class CommitNotice {
  public:
    /// The message with this value also says what is committed. `delay`: as in PayloadReady.
    void on_proposed(Place place, Duration delay) {
        held_until_.reset();
        if (delay == Duration{})
            urgent_ = place;
        else
            delay_ = delay;
    }
    /// Values after `before` are committed now.
    void on_committed(Place before, Instant now) {
        if (before < urgent_)
            held_until_.reset();
        else if (!held_until_)
            held_until_ = now + delay_;
    }
    [[nodiscard]] bool is_held(Instant now) const { return held_until_ && now < *held_until_; }
    /// `otherwise`, or the earlier time at which a held notice is due.
    [[nodiscard]] Instant deadline(Instant now, Instant otherwise) const {
        return is_held(now) ? std::min(*held_until_, otherwise) : otherwise;
    }

  private:
    Place urgent_;  ///< the newest value whose notice must not wait
    Duration delay_{};
    std::optional<Instant> held_until_;
};

}  // namespace holdfast::consensus
