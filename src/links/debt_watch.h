// Compares two ledgers again and again, at a bounded cost each time. Issued assets take turns, and
// one that differs is compared each time until it is corrected.
#pragma once

#include "links/comparison.h"
#include "links/listed_assets.h"

namespace holdfast::links {

class DebtWatch {
  public:
    /// `assets_max` limits the entries that one update reads of each list of issued assets, and
    /// also the issued assets whose differences are kept.
    explicit DebtWatch(uint64_t assets_max) : assets_max_(assets_max) {}

    /// Compares once, and returns the differences that the last update did not have. An error
    /// changes nothing.
    Result<std::vector<Difference>> update(const Comparison& comparison);
    [[nodiscard]] const std::vector<Difference>& differences() const { return differences_; }

  private:
    uint64_t assets_max_;
    ListPositions next_{};  ///< where the next update continues in each list
    /// The result of the last update. Its assets are compared again each time. So a difference
    /// stays until it is corrected, and does not vanish when the turn moves on to other assets.
    std::vector<Difference> differences_;
};

}  // namespace holdfast::links
