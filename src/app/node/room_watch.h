// Watches the free disk space while a node runs. With some space left, a node can still stop
// cleanly; on a full disk, it has to stop in the middle of a write.
#pragma once

#include <condition_variable>
#include <filesystem>
#include <functional>
#include <thread>

#include "app/node/core_loop.h"
#include "app/node/room_trend.h"
#include "base/mutex.h"
#include "base/result.h"
#include "node/shared/status.h"

namespace holdfast::app {

class RoomWatch {
  public:
    /// Whether `bytes` are free, or, on a small disk, a sixteenth of it. Errors:
    /// storage::errc::no_space.
    static Status check(const std::filesystem::path& folder, uint64_t bytes);

    struct Need {
        bool is_low = false;         ///< an operator should free space now
        uint64_t lacking_bytes = 0;  ///< so much, for the node to run and the warning to end
    };
    struct Hooks {
        std::function<void(const Error&)> full;  ///< once
        std::function<void(const node::DiskRoom&, const Need&)> room;
    };
    /// Checks now, and then every second on a thread of its own.
    RoomWatch(std::filesystem::path folder, uint64_t bytes, Hooks hooks);

  private:
    void watch(const std::stop_token& stop);
    /// Reports the room, and returns what `check` does.
    Status look();

    std::filesystem::path folder_;
    uint64_t bytes_;
    Hooks hooks_;
    SystemClock clock_;
    RoomTrend trend_;
    bool is_low_ = false;
    Mutex mutex_;  ///< guards nothing: a wait needs one
    std::condition_variable_any wake_;
    std::jthread thread_;  ///< last: it ends before what it uses
};

}  // namespace holdfast::app
