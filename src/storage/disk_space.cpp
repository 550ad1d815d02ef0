// Tests for disk space by reserving it, which considers quotas and the part reserved for root.
#include "storage/disk_space.h"

#include <fmt/format.h>
#include <sys/statvfs.h>

#include "storage/posix.h"

namespace holdfast::storage {

std::optional<DiskSpace> disk_space_at(const std::filesystem::path& folder) {
    struct statvfs about{};
    if (retry([&] { return ::statvfs(folder.c_str(), &about); }) != 0 || about.f_blocks == 0)
        return std::nullopt;
    const uint64_t free_blocks = ::geteuid() == 0 ? about.f_bfree : about.f_bavail;
    return DiskSpace{
        .free_bytes = free_blocks * about.f_frsize,
        .disk_bytes = about.f_blocks * about.f_frsize,
        .free_inodes = about.f_files == 0 ? std::nullopt : std::optional<uint64_t>(about.f_favail)};
}

Error no_space_error(const std::filesystem::path& folder, uint64_t bytes) {
    const auto mebibytes = [](uint64_t count) { return fmt::format("{} MiB", count >> 20); };
    const auto space = disk_space_at(folder);
    if (space && space->free_bytes >= bytes && space->lacks_inodes())
        return {.code = errc::no_space,
                .detail = fmt::format("no space left for {}: its disk has {} free inodes, and each "
                                      "file needs one (df -i); delete small files there, then "
                                      "start again: nothing acknowledged is lost",
                                      folder.native(), *space->free_inodes)};
    const std::string found = !space || space->free_bytes >= bytes
                                  ? "the disk or this user's quota is full"
                                  : mebibytes(space->free_bytes) + " are free";
    return {.code = errc::no_space,
            .detail = fmt::format("no space left for {}: {}, {} are needed; make room on that "
                                  "disk, then start again: nothing acknowledged is lost",
                                  folder.native(), found, mebibytes(bytes + (1 << 20) - 1))};
}

Status check_free_space(const std::filesystem::path& folder, uint64_t bytes) {
    const auto is_full = [](int reason) { return reason == ENOSPC || reason == EDQUOT; };
    const auto path = folder / fmt::format("ROOM.{}", ::getpid());
    const FileHandle file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    if (!file) {
        if (is_full(errno)) return std::unexpected(no_space_error(folder, bytes));
        // Any other error will return, with its cause, when the actual data is written.
        return {};
    }
    ::unlink(path.c_str());
    if (retry([&] { return ::fallocate(file.fd(), 0, 0, static_cast<off_t>(bytes)); }) == 0)
        return {};
    // Not every file system can reserve space. Then its reported free space decides.
    const bool full = is_full(errno);
    const auto space = disk_space_at(folder);
    if (full || (space && space->free_bytes < bytes))
        return std::unexpected(no_space_error(folder, bytes));
    return {};
}

}  // namespace holdfast::storage
