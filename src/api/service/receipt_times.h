// How long transactions wait, from their admission at this node to their receipt.
#pragma once

#include <array>
#include <atomic>
#include <span>
#include <vector>

#include <boost/unordered/unordered_flat_map.hpp>

#include "api/service/counters.h"
#include "base/bytes.h"
#include "base/seeded_hasher.h"

namespace holdfast::api {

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
