// The events of a recorded run. They may be added in any order, and are written by time.
#pragma once

#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/time.h"

namespace holdfast::sim {

class Timeline {
  public:
    explicit Timeline(size_t events_max) : events_max_(events_max) {}

    /// `keys`: the event's other members as JSON, such as `"member":3`.
    void add(Duration at, std::string_view type, std::string_view keys);
    void fact(Duration at, std::string_view name, std::string_view keys);
    /// Observers stop then. What they know only at the end of a run is still taken.
    [[nodiscard]] bool is_full() const { return events_.size() >= events_max_; }
    /// A JSON array of the first `events_max` events, one a line.
    [[nodiscard]] std::string json() const;

  private:
    struct Event {
        Duration at{};
        std::string text;
    };
    size_t events_max_;
    std::vector<Event> events_;
};

std::string json_text(std::string_view text);
/// Enough digits to tell apart the hashes of one run, in quotes.
std::string json_hash(const Hash32& hash);
std::string json_ms(Duration time);

}  // namespace holdfast::sim
