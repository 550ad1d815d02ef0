// A limit that holds for all loops of a server together.
#pragma once

#include <atomic>
#include <cstddef>

namespace holdfast::api {

/// Thread-safe.
class Quota {
  public:
    explicit Quota(size_t limit) : limit_(limit) {}

    /// False: less is left, and nothing was taken.
    [[nodiscard]] bool take(size_t amount = 1) {
        for (size_t before = used_; amount <= limit_ - before;)
            if (used_.compare_exchange_weak(before, before + amount)) return true;
        return false;
    }
    void give_back(size_t amount = 1) { used_ -= amount; }
    [[nodiscard]] size_t used() const { return used_; }

  private:
    size_t limit_;
    std::atomic<size_t> used_{0};
};

}  // namespace holdfast::api
