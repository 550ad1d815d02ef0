// A thread that asks the file system once a second.
#include "app/node/room_watch.h"

#include <algorithm>
#include <chrono>

#include <pthread.h>

#include "storage/room.h"

namespace holdfast::app {
namespace {

/// How much must stay free: `bytes`, or less on a small disk.
uint64_t reserve_of(const storage::Room& room, uint64_t bytes) {
    constexpr uint64_t share = 16;
    return std::min(bytes, room.disk_bytes / share);
}

}  // namespace

Status RoomWatch::check(const std::filesystem::path& folder, uint64_t bytes) {
    const auto room = storage::room_at(folder);
    if (!room || room->free_bytes >= reserve_of(*room, bytes)) return {};
    return std::unexpected(storage::no_space_error(folder, reserve_of(*room, bytes)));
}

RoomWatch::RoomWatch(std::filesystem::path folder, uint64_t bytes, Hooks hooks)
    : folder_(std::move(folder)), bytes_(bytes), hooks_(std::move(hooks)) {
    look();
    thread_ = std::jthread([this](const std::stop_token& stop) { watch(stop); });
    ::pthread_setname_np(thread_.native_handle(), "room");
}

void RoomWatch::look() {
    constexpr uint64_t low_bytes = 1'000'000'000, low_share = 5, day_s = 86'400;
    const auto room = storage::room_at(folder_);
    if (!room) return;
    const auto full_in = trend_.note(clock_.now(), room->free_bytes, reserve_of(*room, bytes_));
    // A store grows and shrinks, so it takes a quarter more to end the warning.
    const uint64_t quarters = is_low_ ? 5 : 4;
    is_low_ = room->free_bytes < std::min(low_bytes, room->disk_bytes / low_share) / 4 * quarters ||
              full_in.value_or(UINT64_MAX) < day_s / 4 * quarters;
    hooks_.room({.free_bytes = room->free_bytes, .full_in_seconds = full_in}, is_low_);
}

void RoomWatch::watch(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    while (!stop.stop_requested()) {
        look();
        if (auto room = check(folder_, bytes_); !room) return hooks_.full(room.error());
        wake_.wait_for(lock, stop, std::chrono::seconds(1), [] { return false; });
    }
}

}  // namespace holdfast::app
