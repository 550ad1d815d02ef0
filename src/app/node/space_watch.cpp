// A thread that asks the file systems once a second.
#include "app/node/space_watch.h"

#include <algorithm>
#include <chrono>
#include <tuple>

#include <pthread.h>

#include "app/config/data_folder.h"
#include "storage/disk_space.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

/// On a small disk, only this part of it must stay free.
constexpr uint64_t reserve_share = 16;

uint64_t reserve_of(const storage::DiskSpace& space, uint64_t bytes) {
    return std::min(bytes, space.disk_bytes / reserve_share);
}

Status has_reserve(const fs::path& folder, const storage::DiskSpace& space, uint64_t bytes) {
    if (space.lacks_inodes() || space.free_bytes < reserve_of(space, bytes))
        return std::unexpected(storage::no_space_error(folder, reserve_of(space, bytes)));
    return {};
}

}  // namespace

Result<std::optional<uint64_t>> SpaceWatch::check(const fs::path& data, uint64_t bytes) {
    std::optional<uint64_t> least;
    for (const fs::path& folder : written_folders(data)) {
        const auto space = storage::disk_space_at(folder);
        if (!space) continue;
        TRY(has_reserve(folder, *space, bytes));
        least = std::min(least.value_or(UINT64_MAX), space->free_bytes);
    }
    return least;
}

SpaceWatch::SpaceWatch(const fs::path& data, uint64_t bytes, Hooks hooks)
    : bytes_(bytes), hooks_(std::move(hooks)) {
    for (fs::path& folder : written_folders(data)) disks_.push_back({.folder = std::move(folder)});
    std::ignore = look();  // the thread reports a full disk
    thread_ = std::jthread([this](const std::stop_token& stop) { watch(stop); });
    ::pthread_setname_np(thread_.native_handle(), "room");
}

Status SpaceWatch::look() {
    constexpr uint64_t low_bytes = 1'000'000'000, low_share = 5;
    // A store grows and shrinks, so it takes a quarter more to end the warning.
    const auto to_end = [](uint64_t limit) { return limit + limit / 4; };
    node::FreeSpace least{.free_bytes = UINT64_MAX, .full_in_seconds = {}};
    SpaceShortage shortage;
    Status status;
    for (Disk& disk : disks_) {
        const auto space = storage::disk_space_at(disk.folder);
        if (!space) continue;
        const uint64_t free = space->free_bytes, reserve = reserve_of(*space, bytes_);
        const uint64_t full_in = disk.trend.note(clock_.now(), free, reserve).value_or(UINT64_MAX);
        const uint64_t low = std::min(low_bytes, space->disk_bytes / low_share);
        disk.is_low = free < (disk.is_low ? to_end(low) : low) ||
                      full_in < (disk.is_low ? to_end(day_seconds) : day_seconds);
        const uint64_t wanted = to_end(std::max(low, reserve));
        least.free_bytes = std::min(least.free_bytes, free);
        if (full_in < least.full_in_seconds.value_or(UINT64_MAX)) {
            least.full_in_seconds = full_in;
            shortage.fills_first = disk.folder;
        }
        shortage.is_low = shortage.is_low || disk.is_low;
        shortage.lacking_bytes = std::max(shortage.lacking_bytes, wanted - std::min(free, wanted));
        if (status) status = has_reserve(disk.folder, *space, bytes_);
    }
    if (least.free_bytes != UINT64_MAX) hooks_.space(least, shortage);
    return status;
}

void SpaceWatch::watch(const std::stop_token& stop) {
    UniqueLock lock(mutex_);
    while (!stop.stop_requested()) {
        if (const Status space = look(); !space) return hooks_.full(space.error());
        wake_.wait_for(lock.native(), stop, std::chrono::seconds(1), [] { return false; });
    }
}

// Draws a line through the first and the last sample of a day. Compactions make a store grow and
// shrink, but over a day that is little compared with its growth.

namespace {

constexpr Duration between = 5min, known_least = 10min, known_most = 24h;

}  // namespace

std::optional<uint64_t> SpaceTrend::note(Instant now, uint64_t free_bytes, uint64_t reserve) {
    if (samples_.empty() || now >= samples_.back().at + between)
        samples_.push_back({.at = now, .free_bytes = free_bytes});
    while (samples_.front().at + known_most < now) samples_.pop_front();
    const Sample& first = samples_.front();
    if (now - first.at < known_least || free_bytes >= first.free_bytes) return std::nullopt;
    if (free_bytes <= reserve) return 0;
    const double gone = static_cast<double>(first.free_bytes - free_bytes);
    const double seconds = std::chrono::duration<double>(now - first.at).count();
    return static_cast<uint64_t>(static_cast<double>(free_bytes - reserve) / gone * seconds);
}

}  // namespace holdfast::app
