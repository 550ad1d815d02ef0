// A week of a node's past, as one sample every ten seconds.
#pragma once

#include <deque>
#include <vector>

#include "base/codec.h"
#include "base/time.h"

namespace holdfast::console {

inline constexpr uint64_t sample_ms = 10'000;
inline constexpr size_t samples_max = 7 * 86'400'000 / sample_ms;

/// What happened in ten seconds, or in several such times together.
struct Sample {
    WallMillis time_ms = 0;     ///< its start
    uint64_t ran_ms = 0;        ///< for how long the node ran then; 0: nothing is known
    Height head;                ///< the highest
    uint64_t transactions = 0;  ///< executed
    uint64_t receipts = 0;      ///< of transactions that were admitted at this node
    /// The time to these receipts. Of several samples, it is the weighted mean of their medians.
    uint32_t median_us = 0;
    uint32_t slowest_us = 0;
    uint32_t waiting = 0;               ///< the most transactions in the pool
    uint32_t disk_free_mb = 0;          ///< the least
    uint32_t members_disk_free_mb = 0;  ///< the least that any member in touch has reported
    uint16_t members_away = 0;          ///< the most
    NodeId away;                        ///< one of them
    bool lacked_quorum = false;

    /// Joins what happened in another part of the same time.
    void add(const Sample& other);
    [[nodiscard]] double transactions_per_second() const {
        return ran_ms == 0 ? 0
                           : static_cast<double>(transactions) * 1e3 / static_cast<double>(ran_ms);
    }
    bool operator==(const Sample&) const = default;
};
void fields(auto& codec, Like<Sample> auto& it) {
    codec(it.time_ms, it.ran_ms, it.head, it.transactions, it.receipts, it.median_us, it.slowest_us,
          it.waiting, it.disk_free_mb, it.members_disk_free_mb, it.members_away, it.away,
          it.lacked_quorum);
}

/// Consecutive times of equal length.
struct TimeBuckets {
    WallMillis from_ms = 0;
    uint64_t step_ms = sample_ms;
    size_t count = 0;
};
/// One sample for each step. `all` may have any order, since clocks can be set back.
std::vector<Sample> in_steps(const std::deque<Sample>& all, const TimeBuckets& steps);

}  // namespace holdfast::console
