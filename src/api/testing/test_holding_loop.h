// For tests: a loop on the caller's thread. The test moves its clock, and runs the workers' jobs.
#pragma once

#include <vector>

#include "api/service/loop.h"

namespace holdfast::api::testing {

class HoldingLoop : public Loop {
  public:
    void post(std::function<void()> work) override { work(); }
    void dispatch(std::function<void()> work) override { work(); }
    bool run(Work, std::function<void()> work) override {
        held.push_back(std::move(work));
        return true;
    }
    [[nodiscard]] Instant now() const override {
        if (on_clock_read) on_clock_read();
        return clock;
    }
    [[nodiscard]] size_t queued(Work) const override { return held.size(); }

    Instant clock;
    std::function<void()> on_clock_read;
    std::vector<std::function<void()>> held;
};

}  // namespace holdfast::api::testing
