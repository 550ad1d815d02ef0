// Counts a request.
#include "api/service/counters.h"

#include <algorithm>

namespace holdfast::api {

void Metrics::count_request(size_t method, Outcome outcome, Duration took) {
    per_method_[method][static_cast<size_t>(outcome)].fetch_add(1, std::memory_order_relaxed);
    if (method == unknown_method) return;
    const auto us = static_cast<uint64_t>(std::max<Duration::rep>(took.count(), 0));
    const auto bucket = std::ranges::lower_bound(latency_buckets_us, us);
    latency_[static_cast<size_t>(bucket - latency_buckets_us.begin())].fetch_add(
        1, std::memory_order_relaxed);
    latency_sum_us_.fetch_add(us, std::memory_order_relaxed);
}

}  // namespace holdfast::api
