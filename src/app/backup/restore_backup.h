// Restores any kind of backup into a new folder, and checks all of it: a node's folder, an
// encrypted file, a vault with increments, or the place of a continuous backup. It never takes a
// place that it cannot read for one that has nothing more.
#pragma once

#include "age/keys.h"
#include "app/backup/backup.h"
#include "node/backup/tail_replay.h"

namespace holdfast::app {

using node::TailEnd;

struct BackupChoice {
    std::string place;
    /// Of one backup there; empty: the newest. In a continuous backup it names the base, and all
    /// blocks after it are restored too. Of histories that different recoveries began, the default
    /// is the one that was written last.
    std::string name = {};
    age::Identities identities = {};
    /// Segments with this signature count like a member's: the transport key of the node whose
    /// backup this is. It matters only for blocks without a certificate, and for an observer.
    std::optional<crypto::NodePublicKey> own_key = {};
};

struct RestoredBackup {
    Manifest manifest;  ///< its newest block
    std::string name;   ///< of the backup or base that was used; empty: a node's folder
    std::string note;   ///< why blocks may be missing, above all old ones; otherwise empty
    /// Why the tail ended early: a segment is damaged, missing, foreign, or for other recipients.
    /// All blocks before it are restored.
    std::optional<Error> early_end;
    /// Damaged bases, lists and tails that the restore did without, and other histories. Unless
    /// `early_end` is set, no block of this history is known to be lost by that.
    std::vector<Error> skipped;
};

/// Writes a folder that a node can start with, and checks everything in it against the members'
/// signatures. `folder` must be empty or missing, and is so again after an error. Errors:
/// errc::no_backup, backup_locked, backup_damaged, backup_not_empty, age::errc::wrong_identity,
/// and those of the place and of the disk. A folder that is missing or empty may be on a disk that
/// is not mounted: only is_continuous shows that errc::no_backup means "not yet".
Result<RestoredBackup> restore_backup(const BackupChoice& from, const std::filesystem::path& folder,
                                      TailEnd end);

/// The hash of the backup's genesis, without restoring it. Errors: as above.
Result<Hash32> genesis_of_backup(const BackupChoice& from);

}  // namespace holdfast::app
