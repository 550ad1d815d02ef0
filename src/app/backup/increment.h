// A backup that has only the blocks after the previous one, which a restore executes again. The
// state is sorted by hashes, so a few payments change nearly all its parts, and sharing parts saves
// nothing there. Blocks cost only what has happened.
//
// An increment has the store's records of these blocks and of their certificates. Its first record
// is in no column of a store. So a program that knows no increments refuses to restore it.
#pragma once

#include "app/backup/vault.h"

namespace holdfast::app {

struct IncrementBasis {
    /// The newest backup. Null: the next one must be a full one. There is none, it is for other
    /// recipients or from an earlier program, or the increments are as large as their full backup.
    std::optional<VaultBackup> last;
    bool is_damaged = false;  ///< it would do, but needs something that is missing or damaged
};
/// Reads all parts that the newest backup needs. That can take long, so call it before the origin
/// is opened. Errors: storage::errc::bucket_unreachable.
Result<IncrementBasis> find_increment_basis(storage::Objects& vault, const PartCipher* cipher);

/// Null: the origin lacks blocks after `last`, has another history, or has old blocks that `last`
/// lacks. Then open it again, for add_backup. Errors: those of add_backup.
Result<std::optional<AddedBackup>> add_increment(storage::Objects& vault, const VaultBackup& last,
                                                 BackupOrigin& origin, WallMillis now_ms,
                                                 const std::function<void(uint64_t read)>& progress,
                                                 const PartCipher* cipher);

/// Executes the increment's blocks in the store of the backup before it. `records`: from
/// origin_in_vault. `scratch` must not exist, and is removed again. Errors: errc::backup_damaged,
/// and those of the place and of the disk.
Status apply_increment(env::StateStore& store, const BackupOrigin& records,
                       const std::filesystem::path& scratch);

}  // namespace holdfast::app
