// A thread that asks the file system once a second.
#include "app/node/room_watch.h"

#include <algorithm>
#include <chrono>
#include <tuple>

#include <pthread.h>

#include "storage/room.h"

namespace holdfast::app {
namespace {

/// How much must stay free: `bytes`, or less on a small disk.
uint64_t reserve_of(const storage::Room& room, uint64_t bytes) {
    constexpr uint64_t share = 16;
    return std::min(bytes, room.disk_bytes / share);
}

Status has_reserve(const std::filesystem::path& folder, const storage::Room& room, uint64_t bytes) {
    if (room.free_bytes >= reserve_of(room, bytes)) return {};
    return std::unexpected(storage::no_space_error(folder, reserve_of(room, bytes)));
}

}  // namespace

Status RoomWatch::check(const std::filesystem::path& folder, uint64_t bytes) {
    const auto room = storage::room_at(folder);
    return room ? has_reserve(folder, *room, bytes) : Status{};
}

RoomWatch::RoomWatch(std::filesystem::path folder, uint64_t bytes, Hooks hooks)
    : folder_(std::move(folder)), bytes_(bytes), hooks_(std::move(hooks)) {
    std::ignore = look();  // the thread reports a full disk
    thread_ = std::jthread([this](const std::stop_token& stop) { watch(stop); });
    ::pthread_setname_np(thread_.native_handle(), "room");
}

Status RoomWatch::look() {
    constexpr uint64_t low_bytes = 1'000'000'000, low_share = 5, day_s = 86'400;
    const auto room = storage::room_at(folder_);
    if (!room) return {};
    const uint64_t free = room->free_bytes, reserve = reserve_of(*room, bytes_);
    const auto full_in = trend_.note(clock_.now(), free, reserve);
    // A store grows and shrinks, so it takes a quarter more to end the warning.
    const auto to_end = [](uint64_t limit) { return limit + limit / 4; };
    const uint64_t low = std::min(low_bytes, room->disk_bytes / low_share);
    is_low_ = free < (is_low_ ? to_end(low) : low) ||
              full_in.value_or(UINT64_MAX) < (is_low_ ? to_end(day_s) : day_s);
    const uint64_t wanted = to_end(std::max(low, reserve));
    hooks_.room({.free_bytes = free, .full_in_seconds = full_in},
                {.is_low = is_low_, .lacking_bytes = wanted - std::min(free, wanted)});
    return has_reserve(folder_, *room, bytes_);
}

void RoomWatch::watch(const std::stop_token& stop) {
    UniqueLock lock(mutex_);
    while (!stop.stop_requested()) {
        if (const Status room = look(); !room) return hooks_.full(room.error());
        wake_.wait_for(lock.native(), stop, std::chrono::seconds(1), [] { return false; });
    }
}

}  // namespace holdfast::app
