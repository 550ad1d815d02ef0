// Watches the free space of each disk that a node writes to. With some space left, a node can still
// stop cleanly; on a full disk, it has to stop in the middle of a write.
#pragma once

#include <condition_variable>
#include <filesystem>
#include <functional>
#include <optional>
#include <thread>
#include <vector>

#include "app/node/core_loop.h"
#include "app/node/space_trend.h"
#include "base/mutex.h"
#include "base/result.h"
#include "node/shared/status.h"

namespace holdfast::app {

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
