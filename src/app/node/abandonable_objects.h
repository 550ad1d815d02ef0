// A call into a file system that hangs, such as a lost network mount, cannot be interrupted. So
// each call runs on a thread of its own, which the caller can leave behind.
#pragma once

#include "storage/objects.h"

namespace holdfast::app {

/// Once `is_stopping` is true, each call returns storage::errc::cannot_write. One that has begun
/// may still take effect.
std::unique_ptr<storage::Objects> abandonable(std::shared_ptr<storage::Objects> below,
                                              std::function<bool()> is_stopping);

}  // namespace holdfast::app
