// Disk space: checked before a store is opened, and while it grows. The operator has to free space,
// so the error has one name and one text everywhere.
#pragma once

#include <filesystem>
#include <optional>

#include "base/result.h"

namespace holdfast::storage {

namespace errc {
inline constexpr Errc no_space{"machine.no_space"};  ///< the disk or this user's quota is full
}  // namespace errc

struct DiskSpace {
    uint64_t free_bytes = 0;  ///< for this user
    uint64_t disk_bytes = 0;
    /// Each file needs an inode. Null: the file system has no fixed number of them.
    std::optional<uint64_t> free_inodes;

    /// Too few for the files that a node creates before it has stopped.
    [[nodiscard]] bool lacks_inodes() const {
        constexpr uint64_t needed = 16;
        return free_inodes && *free_inodes < needed;
    }
};
/// Null if the system does not report it.
std::optional<DiskSpace> disk_space_at(const std::filesystem::path& folder);

/// The error for the operator if `bytes` more cannot be written.
Error no_space_error(const std::filesystem::path& folder, uint64_t bytes);

/// Checks that `bytes` more can be written there, without a trace. Errors: errc::no_space.
Status check_free_space(const std::filesystem::path& folder, uint64_t bytes);

}  // namespace holdfast::storage
