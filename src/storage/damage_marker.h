// A file in a store's folder that records that the store was found damaged. The process that finds
// the damage cannot continue, so the file passes that knowledge to the next start. It moves with
// the store when that is set aside. A full disk or a read error is no damage, and leaves no marker.
#pragma once

#include <filesystem>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace holdfast::storage {

inline constexpr std::string_view damage_marker_name = "DAMAGED";

/// `found` is for people. Errors: errc::cannot_write, errc::no_space.
Status mark_damaged(const std::filesystem::path& store, std::string_view found);
bool is_marked_damaged(const std::filesystem::path& store);
/// What `mark_damaged` was given; empty if that cannot be read.
std::string marked_damage(const std::filesystem::path& store);
/// Errors: errc::cannot_write.
Status unmark_damaged(const std::filesystem::path& store);

/// The marked stores that `set_aside` has moved out of this folder, sorted by name.
std::vector<std::filesystem::path> damaged_stores_set_aside(const std::filesystem::path& store);

}  // namespace holdfast::storage
