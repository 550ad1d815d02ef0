// Runs independent jobs on all processors.
#pragma once

#include <functional>

namespace holdfast::app {

/// Calls `job` for each number below `count`, the lowest first, and returns when all have ended.
/// The caller's thread works too, so this also succeeds where no thread can be started.
void on_all_cores(size_t count, const std::function<void(size_t)>& job);

}  // namespace holdfast::app
