// A place for many backups: a folder or a bucket (storage/objects.h). They share equal parts, so
// the next backup takes only as much space as has changed. Parts are named by their hash, and only
// a damaged one is overwritten.
//
//   chunks/HH/HASH    records of a store, in the order of their keys; or a range of the archive
//   backups/NAME      one backup: what it holds, settings, genesis, chunks and ranges; JSON
//   latest            the name of the newest, written last
//   encrypted.txt     only if the backups are encrypted, and written first
//   unfinished        the parts of an interrupted backup, which the next one uses
//
// In an encrypted vault, each chunk is an `age` file, named by the hash of its encrypted bytes. One
// of them is the backup's own list, and backups/NAME has only what anyone may know.
#pragma once

#include <set>

#include "app/backup/part_cipher.h"
#include "app/backup/vault_entry.h"
#include "storage/objects.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc no_backup{"backup.missing"};     ///< there is none, or none with that name
inline constexpr Errc backup_locked{"backup.locked"};  ///< encrypted, and there is no identity
/// The backups there are encrypted, and a new one would not be.
inline constexpr Errc no_recipient{"backup.no_recipient"};
/// The command takes a single backup, and the folder has incremental ones.
inline constexpr Errc backup_incremental{"backup.incremental"};
}  // namespace errc

/// The object that marks a vault with encrypted backups.
inline constexpr std::string_view encrypted_marker = "encrypted.txt";

/// Like storage::open_objects. Earlier programs put the name of a bucket's folder into the URL
/// unchanged, so their users wrote "a%20b" for "a b". Such a name still means the decoded folder,
/// if only that one has backups.
Result<std::unique_ptr<storage::Objects>> open_location(const std::string& place);

struct AddedBackup {
    VaultBackup backup;
    uint64_t new_bytes = 0;  ///< that no earlier backup had
    /// Parts of earlier backups that this one needs, and that were missing or damaged.
    size_t lost_parts = 0;
    /// Earlier backups are encrypted for others, or by another machine: so all bytes are new.
    bool is_stranger = false;
    /// An earlier one has the same recipients, but the newest before this one had others.
    bool has_other_recipients = false;
};
/// Encrypted with `cipher`, or not if it is null: never both kinds in one vault. It reads each
/// part that it uses again, and at the end its own list. Errors: those of the origin and of the
/// place, errc::no_recipient, errc::backup_not_empty, errc::backup_damaged.
Result<AddedBackup> add_backup(storage::Objects& vault, BackupOrigin& origin, WallMillis now_ms,
                               const std::function<void(uint64_t read)>& progress,
                               const PartCipher* cipher = nullptr);
/// The same, for an entry that begins as `draft`, which has its time.
Result<AddedBackup> add_full_backup(storage::Objects& vault, BackupOrigin& origin,
                                    VaultBackup draft,
                                    const std::function<void(uint64_t read)>& progress,
                                    const PartCipher* cipher);
/// Names the backup, writes its list, and makes it the newest. Errors: errc::backup_damaged if the
/// place does not return them.
Status publish_backup(storage::Objects& vault, VaultBackup& backup, const PartCipher* cipher);

/// By its name, or the newest if that is empty. Without identities, an encrypted one is locked.
/// Errors: errc::no_backup, errc::backup_damaged, age::errc::wrong_identity.
Result<VaultBackup> find_backup(storage::Objects& vault, const std::string& name,
                                const age::Identities& identities = {});
/// The full backup, and then each increment up to `backup` itself. Errors: as above.
Result<std::vector<VaultBackup>> backups_needed_by(storage::Objects& vault,
                                                   const VaultBackup& backup,
                                                   const age::Identities& identities = {});
struct BackupList {
    std::vector<VaultBackup> backups;  ///< the newest first
    std::set<std::string> problems;    ///< missing and damaged entries
};
/// Errors: errc::no_backup; errc::backup_damaged if no entry can be read, or if one is missing in a
/// bucket.
Result<BackupList> list_backups(storage::Objects& vault);
/// The backup's own parts, as a source for write_backup. Errors: errc::backup_locked; of its
/// pieces: errc::backup_damaged.
Result<BackupOrigin> origin_in_vault(std::shared_ptr<storage::Objects> vault,
                                     const VaultBackup& backup,
                                     const age::Identities& identities = {});
/// Reads all its own parts. Locked parts are compared with their hashes. Errors:
/// errc::backup_damaged.
Status check_backup(storage::Objects& vault, const VaultBackup& backup,
                    const std::function<void(uint64_t read)>& progress,
                    const age::Identities& identities = {});
/// Whether encrypted backups are there, or an interrupted one. Errors: those of the place.
Result<bool> is_encrypted_vault(storage::Objects& vault);

/// If a copied store is damaged, the backup is at fault. So the error loses the repair that a
/// node's operator would need.
Error as_backup_error(Error error);

}  // namespace holdfast::app
