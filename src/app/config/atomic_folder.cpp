// The unfinished folder is on the disk of the final one, so that renaming is enough.
#include "app/config/atomic_folder.h"

#include "storage/placed_folder.h"
#include "storage/store_copy.h"

namespace holdfast::app {

namespace fs = std::filesystem;

Status create_atomically(const fs::path& folder,
                         const std::function<Status(const fs::path&)>& fill) {
    std::error_code ignored;
    TRY(storage::check_link(folder));
    if (storage::has_content(folder)) return fill(folder);
    const fs::path unfinished = storage::draft_of(folder, "new");
    fs::remove_all(unfinished, ignored);
    Status done = fill(unfinished);
    if (done) done = storage::sync_tree(unfinished);
    if (done) done = storage::put_in_place(unfinished, folder);
    if (!done) fs::remove_all(unfinished, ignored);
    return done;
}

}  // namespace holdfast::app
