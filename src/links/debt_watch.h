// Compares two ledgers again and again, at a bounded cost each time. Issued assets take turns, and
// one that differs is compared each time until it is corrected.
#pragma once

#include "links/comparison.h"
#include "links/listed_assets.h"

namespace holdfast::links {

class DebtWatch {
  public:
    /// `assets_max`: for each list's turn, and for the assets that stay in the result.
    explicit DebtWatch(uint64_t assets_max) : assets_max_(assets_max) {}

    /// Returns the differences that are new. An error changes nothing.
    Result<std::vector<Difference>> update(const Comparison& comparison);
    [[nodiscard]] const std::vector<Difference>& differences() const { return differences_; }

  private:
    uint64_t assets_max_;
    ListPositions next_{};
    std::vector<Difference> differences_;
};

}  // namespace holdfast::links
