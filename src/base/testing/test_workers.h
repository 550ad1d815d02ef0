// For tests: workers that do the parts in a seeded order, on one thread or on several.
#pragma once

#include <atomic>
#include <numeric>
#include <thread>
#include <vector>

#include "base/random.h"
#include "base/workers.h"

namespace holdfast {

class ShuffledWorkers final : public Workers {
  public:
    /// Each call starts `helpers` threads. They take fixed shares, so each of them really works.
    explicit ShuffledWorkers(uint64_t seed, size_t helpers = 0) : seed_(seed), helpers_(helpers) {}

    void for_each(size_t count, const Part& part) override {
        Random random(seed_ + calls_.fetch_add(1, std::memory_order_relaxed));
        std::vector<size_t> order(count);
        std::iota(order.begin(), order.end(), size_t{0});
        for (size_t i = count; i > 1; --i) std::swap(order[i - 1], order[random.below(i)]);
        const auto work = [&](size_t first) {
            for (size_t i = first; i < count; i += helpers_ + 1) part(order[i]);
        };
        std::vector<std::jthread> threads;
        for (size_t helper = 1; helper <= helpers_; ++helper) threads.emplace_back(work, helper);
        work(0);
    }
    [[nodiscard]] uint64_t calls() const { return calls_; }

  private:
    uint64_t seed_;
    size_t helpers_;
    std::atomic<uint64_t> calls_ = 0;
};

}  // namespace holdfast
