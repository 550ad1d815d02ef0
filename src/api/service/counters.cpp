// What a server measures: its connections and requests, and how long transactions wait.
#include "api/service/counters.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "crypto/ed25519.h"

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

// One entry for each waiting transaction of this node's own clients. Those of peers cost a look-up.

SeededHasher ReceiptTimes::random_hasher() {
    std::array<uint8_t, sizeof(uint64_t)> seed{};
    crypto::random_bytes(seed);
    return {.seed = std::bit_cast<uint64_t>(seed)};
}

void ReceiptTimes::on_admitted(const Hash32& hash, Instant now) {
    if (now >= forget_at_) {
        forget_at_ = now + 1min;
        erase_if(admitted_, [now](const auto& one) { return one.second + wait_max < now; });
    }
    if (admitted_.size() < waiting_max) admitted_.insert_or_assign(hash, now);
}

void ReceiptTimes::on_executed(const Hash32& hash, Instant now) {
    if (admitted_.empty()) return;
    const auto found = admitted_.find(hash);
    if (found == admitted_.end()) return;
    const auto us = static_cast<uint64_t>((now - found->second).count());
    admitted_.erase(found);
    const auto bucket = std::ranges::lower_bound(latency_buckets_us, us);
    ++buckets_[static_cast<size_t>(bucket - latency_buckets_us.begin())];
    sum_us_ += us;
    interval_.slowest_us = std::max(interval_.slowest_us, us);
    if (interval_.count++ % stride_ != 0) return;
    kept_us_.push_back(us);
    if (kept_us_.size() < kept_max) return;
    for (size_t i = 0; i < kept_max / 2; ++i) kept_us_[i] = kept_us_[2 * i];
    kept_us_.resize(kept_max / 2);
    stride_ *= 2;
}

ReceiptTimes::Interval ReceiptTimes::take() {
    std::ranges::sort(kept_us_);
    if (!kept_us_.empty()) interval_.median_us = kept_us_[kept_us_.size() / 2];
    kept_us_.clear();
    stride_ = 1;
    return std::exchange(interval_, {});
}

}  // namespace holdfast::api
