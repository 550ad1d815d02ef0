// What `holdfast doctor` tries on the machine: its disk.
#pragma once

#include <filesystem>

#include "base/result.h"

namespace holdfast::app {

/// The folder itself, or its nearest parent folder that exists.
std::filesystem::path present(std::filesystem::path folder);
/// How long a sync of the journal takes: the median of several. Errors:
/// storage::errc::cannot_write.
Result<double> sync_ms(const std::filesystem::path& folder);

}  // namespace holdfast::app
