// The folder of a store or a journal may be a link or a mount point. Then it cannot be renamed
// without leaving its disk, so its files move, one by one, and stay below it. A subfolder marks a
// move until it is complete. So after a crash, the folder has all of its files or none.
//
// A folder with the name "journal" has a journal, any other a store. Both may link to one folder.
#pragma once

#include <filesystem>
#include <string_view>

#include "base/result.h"

namespace holdfast::storage {

/// It is a link or a mount point. Errors: errc::cannot_write, if that is not certain.
Result<bool> is_placed(const std::filesystem::path& folder);
/// It has files of its store or journal, or cannot be read.
bool has_content(const std::filesystem::path& folder);
/// Whether a store, a journal or these functions give an entry of the folder this name.
bool is_own_name(std::string_view name);
/// A name on the disk of `folder`, for preparing its next content. `purpose` is a plain word.
/// An error of the disk ends the process.
std::filesystem::path draft_of(const std::filesystem::path& folder, std::string_view purpose);

// The errors of all these: errc::cannot_write.

/// Keeps the content as "NAME.discarded-N": next to the folder or, if it is placed, in it.
Status set_aside(const std::filesystem::path& folder);
/// Renames any file or folder to "NAME.discarded-N".
Status rename_aside(const std::filesystem::path& path);
/// `draft` is synced, and on the disk of `folder`, which has no content. It becomes that.
Status put_in_place(const std::filesystem::path& draft, const std::filesystem::path& folder);
/// Copies a closed store into the empty folder `to`, without syncing it.
Status copy_store_files(const std::filesystem::path& from, const std::filesystem::path& to);
/// Completes a move that a crash interrupted. Opening a store or a journal does that.
Status finish_move(const std::filesystem::path& folder);
/// Refuses a link that leads nowhere: its disk may only not be mounted.
Status check_link(const std::filesystem::path& folder);

}  // namespace holdfast::storage
