// The unfinished folder is next to the final one, so that a rename is enough.
#include "app/folder/whole_folder.h"

#include <fmt/format.h>

#include "storage/files.h"
#include "storage/store_copy.h"

namespace holdfast::app {

namespace fs = std::filesystem;

Status create_whole(const fs::path& folder, const std::function<Status(const fs::path&)>& fill) {
    std::error_code ignored;
    if (fs::exists(fs::symlink_status(folder, ignored))) return fill(folder);
    const fs::path unfinished = folder.string() + ".new";
    fs::remove_all(unfinished, ignored);
    Status done = fill(unfinished);
    if (done) done = storage::sync_tree(unfinished);
    if (const auto error = done ? storage::rename_durably(unfinished, folder) : std::error_code())
        done = fail(storage::errc::cannot_write,
                    fmt::format("{}: {}", folder.string(), error.message()));
    if (!done) fs::remove_all(unfinished, ignored);
    return done;
}

}  // namespace holdfast::app
