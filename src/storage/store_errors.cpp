// An error of RocksDB has a kind and a text. The cause is often only at the end of the text.
#include "storage/store_errors.h"

#include <algorithm>
#include <array>
#include <cerrno>

#include <fmt/format.h>

#include "base/check.h"
#include "storage/damage_marker.h"
#include "storage/disk_space.h"
#include "storage/files.h"
#include "storage/posix.h"

namespace holdfast::storage {
namespace {

/// For a store that has lost data permanently.
constexpr std::string_view resync =
    "run `holdfast init --rejoin`: it keeps the journal, and the state comes back from the peers";

/// For a system error, RocksDB ends the text with the system's own message.
bool is_caused_by(const rocksdb::Status& status, int number) {
    return status.IsIOError() && status.ToString().ends_with(errno_text(number));
}
bool is_full(const rocksdb::Status& status) {
    return status.IsNoSpace() || is_caused_by(status, EDQUOT);
}

/// RocksDB also calls it corruption if it could not read a file that its manifest names. That file
/// may well be intact.
bool is_damage(const rocksdb::Status& status) {
    constexpr std::array passing{EIO, EACCES, EPERM, EMFILE, ENFILE, ENOMEM, ENOSPC, EDQUOT};
    return status.IsCorruption() && std::ranges::none_of(passing, [&](int number) {
               return status.ToString().contains(": " + errno_text(number));
           });
}

/// RocksDB's own words are before the path, which may contain any word.
bool is_locked(const rocksdb::Status& status) {
    const std::string text = status.ToString();
    return text.starts_with("IO error: lock hold by current process") ||
           (text.starts_with("IO error: While lock file: ") &&
            (is_caused_by(status, EAGAIN) || is_caused_by(status, EACCES)));
}

}  // namespace

void store_failed(std::string_view step, const std::string& path, const rocksdb::Status& status,
                  bool is_read_only) {
    const bool is_marked =
        is_damage(status) && !is_read_only && mark_damaged(path, status.ToString());
    const std::string_view remedy =
        is_full(status) ? "free space and restart; nothing acknowledged is lost"
        : is_marked     ? "start the node again: it then replaces the store if that is safe, as "
                          "`holdfast init --rejoin` does"
        : is_damage(status) ? resync
        : is_caused_by(status, EMFILE) || is_caused_by(status, ENFILE)
            ? "allow more open files (ulimit -n, LimitNOFILE), then restart; nothing acknowledged "
              "is lost"
            : "check the disk and the kernel's log, then restart; nothing "
              "acknowledged is lost";
    fatal(fmt::format(
        "store: cannot {} {}: {}; the node stops, since a store that failed once cannot "
        "be trusted; {}",
        step, path, status.ToString(), remedy));
}

std::string_view repair_of_status(const rocksdb::Status& status) {
    for (int number = 1; number <= EDQUOT; ++number)
        if (is_caused_by(status, number)) return repair_of_errno(number);
    return {};
}

Error open_error(const std::string& path, const rocksdb::Status& status) {
    const std::string text = status.ToString();
    if (is_full(status)) return no_space_error(path, 1);
    if (is_locked(status))
        return {errc::in_use,
                fmt::format("store {}: another process has it open; stop that one first "
                            "({})",
                            path, text)};
    if (is_damage(status)) return {errc::damaged, fmt::format("store {}: {}", path, text)};
    if (status.IsCorruption() || (status.IsIOError() && !status.IsPathNotFound()))
        return {errc::cannot_read, fmt::format("store {}: {}", path, text),
                repair_of_status(status)};
    return {errc::cannot_open,
            fmt::format("store {}: {}; `holdfast init` makes a new one; if this one was lost, {}",
                        path, text, resync)};
}

}  // namespace holdfast::storage
