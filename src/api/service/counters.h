// What a server counts: connections, requests and their duration.
#pragma once

#include <array>
#include <atomic>
#include <span>

#include "base/time.h"

namespace holdfast::api {

enum class Outcome : uint8_t { ok, error };

/// Upper bounds, microseconds.
inline constexpr auto latency_buckets_us =
    std::to_array<uint64_t>({100, 250, 500, 1000, 2500, 5000, 10'000, 25'000, 50'000, 100'000,
                             250'000, 500'000, 1'000'000, 2'500'000, 5'000'000, 10'000'000});

/// Thread-safe.
class Metrics {
  public:
    static constexpr size_t methods_max = 255;
    /// The index for an unknown method, or an invalid request.
    static constexpr size_t unknown_method = methods_max;

    /// `method`: its index in the table of methods.
    void count_request(size_t method, Outcome outcome, Duration took);
    [[nodiscard]] uint64_t requests(size_t method, Outcome outcome) const {
        return per_method_[method][static_cast<size_t>(outcome)];
    }
    /// For each of latency_buckets_us, and last for what is above them.
    [[nodiscard]] std::span<const std::atomic<uint64_t>> latency() const { return latency_; }
    [[nodiscard]] uint64_t latency_sum_us() const { return latency_sum_us_; }

    std::atomic<uint64_t> http_requests{0};
    std::atomic<uint64_t> websocket_messages{0};
    std::atomic<uint64_t> connections_accepted{0};
    std::atomic<uint64_t> connections_refused{0};  ///< over connections_max
    std::atomic<uint64_t> requests_forbidden{0};   ///< by Host, Origin or token
    std::atomic<uint64_t> subscribers_dropped{0};  ///< too slow
    std::atomic<uint64_t> connections_open{0};
    std::atomic<uint64_t> websockets_open{0};
    std::atomic<uint64_t> bodies_in_flight{0};

  private:
    using ByOutcome = std::array<std::atomic<uint64_t>, 2>;
    std::array<ByOutcome, methods_max + 1> per_method_{};
    std::array<std::atomic<uint64_t>, latency_buckets_us.size() + 1> latency_{};
    std::atomic<uint64_t> latency_sum_us_{0};
};

}  // namespace holdfast::api
