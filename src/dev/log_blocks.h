// The blocks with logs, so that eth_getLogs takes any range: most blocks of a development network
// are empty ones that only move its time.
#pragma once

#include "api/service/log_locator.h"
#include "base/mutex.h"

namespace holdfast::dev {

class LogBlocks final : public api::LogLocator {
  public:
    /// Blocks in their order. Empty ones between them may be left out.
    void add(const chain::Header& header);
    /// Forgets all after this one.
    void roll_back(Height newest);

    /// The same for every filter: headers say the rest.
    [[nodiscard]] std::optional<Found> find(const api::LogFilter& filter,
                                            Height from) const override;
    [[nodiscard]] uint64_t count_unknown(Height /*from*/, Height /*to*/) const override {
        return 0;
    }

  private:
    mutable Mutex mutex_;
    Height newest_ GUARDED_BY(mutex_);
    std::vector<Height> blocks_ GUARDED_BY(mutex_);  ///< ascending
};

}  // namespace holdfast::dev
