// Only the marker's existence counts. Its text is for the log of the next start.
#include "storage/damage_marker.h"

#include <algorithm>

#include "storage/files.h"

namespace holdfast::storage {

namespace fs = std::filesystem;

Status mark_damaged(const fs::path& store, std::string_view found) {
    return write_file(store / damage_marker_name, view_of(found), 0600);
}

bool is_marked_damaged(const fs::path& store) {
    return is_there(store / damage_marker_name);
}

std::string marked_damage(const fs::path& store) {
    constexpr size_t bytes_max = 64 << 10;
    return std::string(text_of(read_file(store / damage_marker_name, bytes_max).value_or(Bytes{})));
}

Status unmark_damaged(const fs::path& store) {
    std::error_code error;
    fs::remove(store / damage_marker_name, error);
    if (error) return fail_at(errc::cannot_write, store / damage_marker_name, error);
    return {};
}

// They are next to the folder or, if it is a link or a mount point, in it.
std::vector<fs::path> damaged_stores_set_aside(const fs::path& store) {
    const std::string prefix = store.filename().string() + ".discarded-";
    std::vector<fs::path> found;
    for (const fs::path& folder : {store.parent_path(), store}) {
        std::error_code error, ignored;
        for (fs::directory_iterator at(folder, error), end; !error && at != end;
             at.increment(error))
            if (at->path().filename().native().starts_with(prefix) &&
                fs::exists(at->path() / damage_marker_name, ignored))
                found.push_back(at->path());
    }
    std::ranges::sort(found);
    return found;
}

}  // namespace holdfast::storage
