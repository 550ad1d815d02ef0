// What a server measures: its connections and requests, and how long transactions wait.
#pragma once

#include <array>
#include <atomic>
#include <span>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "base/bytes.h"
#include "base/seeded_hasher.h"
#include "base/time.h"

namespace holdfast::api {

// What a server counts: connections, requests and their duration.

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

/// How long transactions wait, from their admission at this node to their receipt.
/// One thread at a time may change it. Any thread may read the histogram.
class ReceiptTimes {
  public:
    /// Of more waiting transactions, the newest are not measured.
    static constexpr size_t waiting_max = 65'536;
    /// A transaction that was dropped or replaced never gets a receipt, so older ones are
    /// forgotten.
    static constexpr Duration wait_max = 10min;
    /// The median of an interval is that of at most so many times, evenly spread over it.
    static constexpr size_t kept_max = 1024;

    void on_admitted(const Hash32& hash, Instant now);
    void on_executed(const Hash32& hash, Instant now);

    struct Interval {
        uint64_t count = 0, median_us = 0, slowest_us = 0;
    };
    /// The receipts since the last call.
    Interval take();

    /// For each of latency_buckets_us, and last for what is above them.
    [[nodiscard]] std::span<const std::atomic<uint64_t>> buckets() const { return buckets_; }
    [[nodiscard]] uint64_t sum_us() const { return sum_us_; }

  private:
    /// Senders choose their hashes, and could make them collide.
    static SeededHasher random_hasher();

    boost::unordered_flat_map<Hash32, Instant, SeededHasher> admitted_{0, random_hasher()};
    Instant forget_at_;
    Interval interval_;
    std::vector<uint64_t> kept_us_;
    uint64_t stride_ = 1;  ///< of so many times, one is kept
    std::array<std::atomic<uint64_t>, latency_buckets_us.size() + 1> buckets_{};
    std::atomic<uint64_t> sum_us_ = 0;
};

}  // namespace holdfast::api
