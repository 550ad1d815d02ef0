// The folder or bucket of one node's continuous backup. Each month is an ordinary vault, whose
// backups are the *bases*. Each base has its *tail* of numbered segments (node/backup). Reading
// needs no listing, and writing needs no identity.
//
//   continuous.txt        how to use the place, and whose it is; written first
//   2027-01/latest, ...   see vault.h. Each base names its tail
//   2027-01/bases.json    the same names again, so that the loss of one list hides no tail
//   2027-01/tail/ID/N     one segment, which is never replaced: see stored_segment.h
//   2027-01/removing      only while the node removes this month
#pragma once

#include "app/backup/stored_segment.h"
#include "app/backup/vault.h"
#include "node/backup/tail_writer.h"

namespace holdfast::app {

inline constexpr std::string_view continuous_marker = "continuous.txt";

struct BackupBase {
    std::string month;     ///< "2027-01"; empty: the place is the folder of this one month
    VaultBackup backup;    ///< it has a `tail`; locked, if it is encrypted
    bool is_lost = false;  ///< its list is damaged, so only its name and its tail are known
};
struct ContinuousBackup {
    std::vector<BackupBase> bases;  ///< the newest first; none: nothing can be restored yet
    std::vector<Error> problems;    ///< lists that are missing or damaged
};

/// Whether the place is that of a continuous backup, or one of its months. All functions here have
/// the errors of the place.
Result<bool> is_continuous(storage::Objects& place);
/// Null: the place has no continuous backup. `now_ms` only limits the months that are tried in a
/// bucket, which refuses a wrong clock anyway.
Result<std::optional<ContinuousBackup>> find_continuous(storage::Objects& place, WallMillis now_ms);

/// The base with this name; or all, if it is empty. The highest comes first, and not the newest: a
/// node that has lost its data may have written one with less. Errors, if there is none:
/// errc::no_backup, errc::backup_damaged.
Result<std::vector<const BackupBase*>> bases_to_restore(const ContinuousBackup& backup,
                                                        const std::string& name);

/// Where the segments of one tail are.
struct TailFolder {
    std::string tail;  ///< its name
    std::string path;  ///< in the place, such as "2027-01/tail/5f0c21d7a9e4b386"
};
TailFolder tail_folder_of(const BackupBase& base);
/// For the writer, who has the name before the base exists.
TailFolder tail_folder_of(const std::string& tail);

/// Errors: node::errc::segment_missing, segment_damaged, segment_foreign and segment_too_new.
Result<StoredSegment> get_segment(storage::Objects& place, const TailFolder& folder,
                                  uint64_t number);
/// Reads the segments from `first` to `last`, without decrypting them. Errors: the same.
Status check_segments(storage::Objects& place, const TailFolder& folder, uint64_t first,
                      uint64_t last);

struct TailExtent {
    /// The highest number that was found, also beyond gaps. In a bucket, a gap can hide the
    /// segments after it, if they are fewer than it lacks.
    uint64_t segments = 0;
    /// Of the last segment that is sound. Without one: number 0, and the reach and time of the
    /// base.
    SegmentLabel last;
};
Result<TailExtent> find_tail_extent(storage::Objects& place, const BackupBase& base);

// For the node that writes. Each thread needs its own Objects. Every step can be repeated after an
// error or a crash.

/// Marks the place as this node's, and reads it. Errors: errc::backup_not_empty if it has backups
/// of another ledger, node or kind.
Result<ContinuousBackup> open_continuous(storage::Objects& place, const Hash32& genesis,
                                         NodeId node, WallMillis now_ms);
/// A place is encrypted from its first base on, or never. Call this before a tail starts, because
/// add_base would refuse only after the tail has stored plain text. Errors: errc::no_recipient,
/// errc::backup_not_empty.
Status check_encryption(storage::Objects& place, const ContinuousBackup& backup, bool is_encrypted,
                        WallMillis now_ms);
/// For node::begin_tail. The name determines the month of the tail and of its base.
std::string new_tail_name(WallMillis now_ms);
/// Null: the place has no usable base with this tail.
const BackupBase* find_base(const ContinuousBackup& backup, const std::string& tail);
/// Whether the place still lists a base with this tail. It takes one small request.
Result<bool> names_tail(storage::Objects& place, const std::string& tail);

/// Stores the upload that the writer with this cursor has just returned. Pass PartCipher::encrypt
/// to that writer. Null: it is stored. Otherwise the number was taken, and the result is for
/// TailWriter::on_exists. `tail_bytes`: the size of the tail so far. The caller adds each stored
/// upload to it, and finds it in find_tail_extent after a restart.
Result<std::optional<Bytes>> put_segment(storage::Objects& place, const node::TailCursor& cursor,
                                         const node::TailUpload& upload, uint64_t tail_bytes,
                                         WallMillis now_ms, bool is_encrypted);

/// Whether the base is of another month or for other recipients, or its tail has grown as large as
/// the base. Only the writer of segments knows the last reason, a gap.
bool is_base_due(const BackupBase& base, uint64_t tail_bytes, WallMillis now_ms,
                 const PartCipher* cipher);
/// `begun`: from node::begin_tail, for the snapshot that `origin` reads. Errors: also those of
/// add_backup.
Result<BackupBase> add_base(storage::Objects& place, const node::TailCursor& begun,
                            BackupOrigin& origin, WallMillis now_ms, const PartCipher* cipher);
/// Reads all its parts, and compares them with their hashes. Errors: errc::backup_damaged.
Status check_base(storage::Objects& place, const BackupBase& base);
/// Reads another seventh of the base's parts and of its segments on each day of the week.
/// `segments`: as many as the writer has stored, since the place cannot show that its last ones are
/// lost. Errors: errc::backup_damaged, errc::no_backup, and those of get_segment.
Status check_seventh(storage::Objects& place, const BackupBase& base, uint64_t segments,
                     uint64_t day);

struct Retention {
    uint64_t months_kept = 0;      ///< months with bases, up to the current one; 0: all
    bool keeps_all_blocks = true;  ///< false: old blocks may leave the backup with their months
};
/// What has become of a month that is older than those to keep.
enum class OldMonth : uint8_t { removed, kept_for_later_blocks, kept_for_earlier_blocks };
/// It checks `current` before it removes anything, and keeps a month with blocks that `current` and
/// its tail lack. It leaves a folder alone that only has the name of a month. Errors: also
/// errc::backup_damaged.
Status remove_old_months(storage::Objects& place, const BackupBase& current, Retention retention,
                         const std::function<void(const std::string& month, OldMonth)>& report);

}  // namespace holdfast::app
