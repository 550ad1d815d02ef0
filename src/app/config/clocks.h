// The clocks of this machine, for code that does not run in the simulator.
#pragma once

#include <chrono>

#include "base/time.h"

namespace holdfast::app {

inline Instant time_now() {
    const auto time = std::chrono::steady_clock::now().time_since_epoch();
    return Instant(std::chrono::duration_cast<Duration>(time));
}

inline WallMillis unix_time_ms() {
    const auto time = std::chrono::system_clock::now().time_since_epoch();
    return static_cast<WallMillis>(time / std::chrono::milliseconds(1));
}

}  // namespace holdfast::app
