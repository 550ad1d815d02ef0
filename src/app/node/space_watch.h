// Watches the free space of each disk that a node writes to. With some space left, a node can still
// stop cleanly; on a full disk, it has to stop in the middle of a write.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <functional>
#include <optional>
#include <thread>
#include <vector>

#include "app/node/core_loop.h"
#include "base/mutex.h"
#include "base/result.h"
#include "base/time.h"
#include "node/shared/status.h"

namespace holdfast::app {

inline constexpr uint64_t day_seconds = 24 * 60 * 60;
/// Early enough to warn the operator.
inline constexpr uint64_t disk_soon_full_seconds = 7 * day_seconds;

/// Predicts when a disk will be full, from how it has filled so far.
class SpaceTrend {
  public:
    /// Records the free space. Returns the seconds until only `reserve` is left, at the pace of the
    /// last day. Null in the first ten minutes, and if the disk does not fill.
    std::optional<uint64_t> note(Instant now, uint64_t free_bytes, uint64_t reserve);

  private:
    struct Sample {
        Instant at;
        uint64_t free_bytes = 0;
    };
    std::deque<Sample> samples_;
};

class SpaceWatch {
  public:
    /// Whether `bytes` are free, or, on a small disk, a sixteenth of it. Returns the free bytes of
    /// the fullest disk; null if none can be read. Errors: storage::errc::no_space.
    static Result<std::optional<uint64_t>> check(const std::filesystem::path& data, uint64_t bytes);

    struct SpaceShortage {
        bool is_low = false;                ///< an operator should free space now
        uint64_t lacking_bytes = 0;         ///< so much, for the node to run and the warning to end
        std::filesystem::path fills_first;  ///< a folder on the disk with that forecast
    };
    struct Hooks {
        std::function<void(const Error&)> full;  ///< once
        std::function<void(const node::FreeSpace&, const SpaceShortage&)>
            space;  ///< the worst of all
    };
    /// Checks now, and then every second on a thread of its own.
    SpaceWatch(const std::filesystem::path& data, uint64_t bytes, Hooks hooks);

  private:
    struct Disk {
        std::filesystem::path folder;
        SpaceTrend trend = {};
        bool is_low = false;
    };
    void watch(const std::stop_token& stop);
    /// Reports the free space. Errors: as `check`.
    Status look();

    std::vector<Disk> disks_;
    uint64_t bytes_;
    Hooks hooks_;
    SystemClock clock_;
    Mutex mutex_;  ///< guards nothing: a wait needs one
    std::condition_variable_any wake_;
    std::jthread thread_;  ///< last: it ends before what it uses
};

}  // namespace holdfast::app
