// Many open pages ask for the same, so an answer is used again for a moment.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "base/mutex.h"

namespace holdfast::api {

/// Thread-safe. `variant`: all that the answer depends on in a request.
template <class Value>
class ResponseCache {
  public:
    [[nodiscard]] std::optional<Value> find(const std::string& variant) const {
        const MutexLock lock(mutex_);
        const auto found = kept_.find(variant);
        if (found == kept_.end() || is_old(*found)) return std::nullopt;
        return found->second.second;
    }
    void keep(std::string variant, Value value) {
        const MutexLock lock(mutex_);
        std::erase_if(kept_, is_old);
        if (kept_.size() < variants_max)
            kept_[std::move(variant)] = {Clock::now(), std::move(value)};
    }

  private:
    using Clock = std::chrono::steady_clock;
    using CacheEntries = std::map<std::string, std::pair<Clock::time_point, Value>>;
    static constexpr std::chrono::milliseconds age_max{500};
    static constexpr size_t variants_max = 32;

    static bool is_old(const CacheEntries::value_type& one) {
        return Clock::now() - one.second.first > age_max;
    }

    mutable Mutex mutex_;
    CacheEntries kept_ GUARDED_BY(mutex_);
};

}  // namespace holdfast::api
