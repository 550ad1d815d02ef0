// Time as values. No module below the I/O line reads a clock: each `now` is an argument.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace holdfast {

using Duration = std::chrono::microseconds;
using namespace std::chrono_literals;

/// Monotonic time since an arbitrary start. Comparable only within one run of one node.
struct MonotonicTag {};
using Instant = std::chrono::time_point<MonotonicTag, Duration>;

/// Milliseconds since the Unix epoch, by the machine's clock. Safety must not depend on it.
using WallMillis = uint64_t;

/// Readable times.
/// "2024-02-29 15:12:33 UTC".
std::string utc_text(WallMillis time);

}  // namespace holdfast
