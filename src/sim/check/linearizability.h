// Linearizability with a witness: every answer names its place in the order, a block height. So it
// is enough to check that the places respect real time, and that each read is right at its place.
// This sorts instead of searching. [Wing & Gong 1993]
#pragma once

#include <map>
#include <optional>

#include "base/number.h"

namespace holdfast::sim {

class Witness {
  public:
    void on_call(uint64_t id) { floors_.emplace(id, highest_response_); }
    /// The place that the answer should not be below; null if it is not.
    std::optional<Height> on_response(uint64_t id, Height height) {
        const auto place = floors_.find(id);
        const Height floor = place == floors_.end() ? Height{} : place->second;
        if (place != floors_.end()) floors_.erase(place);
        if (height > highest_response_) highest_response_ = height;
        if (height < floor) return floor;
        return std::nullopt;
    }

  private:
    std::map<uint64_t, Height> floors_;  ///< of calls not answered yet
    Height highest_response_;            ///< highest place of any answer so far
};

}  // namespace holdfast::sim
