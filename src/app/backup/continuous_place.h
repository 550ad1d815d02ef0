// The folder or bucket of one node's continuous backup. Each month is an ordinary vault, whose
// backups are the *bases*. The *tail* is one series of numbered segments through all months, so it
// grows also while a base is written, and it can make up for a damaged base. Reading needs no
// listing, and writing needs no identity. What a segment contains is the subject of node/backup.
//
//   continuous.txt        how to use the place; written first
//   2027-01/month.json    the number of the month's first segment, and whose backup this is
//   2027-01/tail/N        one segment, which is never replaced: see stored_segment.h
//   2027-01/latest, ...   see vault.h. Each base names the first segment that follows it
#pragma once

#include "app/backup/stored_segment.h"
#include "app/backup/vault.h"

namespace holdfast::app {

inline constexpr std::string_view continuous_marker = "continuous.txt";

struct BackupMonth {
    std::string name;  ///< "2027-01"; empty: the place is the folder of this one month
    uint64_t first_segment = 1;
    std::optional<Hash32> owner;  ///< null: `month.json` is lost
};
struct BackupBase {
    std::string month;
    VaultBackup backup;  ///< it has a `first_segment`; locked, if it is encrypted
};
/// What a place had when it was read.
struct ContinuousBackup {
    std::vector<BackupMonth> months;  ///< the oldest first
    std::vector<BackupBase> bases;    ///< the newest first; none: nothing can be restored yet
    uint64_t next_segment = 1;        ///< no segment was found from this number on
    /// Of the segment before that. Null: there is none, or it is damaged or foreign.
    std::optional<SegmentLabel> last;
    std::vector<Error> problems;  ///< months and bases that are damaged
};

/// Shows whose backup a place has, and reveals neither the ledger nor the node.
Hash32 backup_owner(const Hash32& genesis, NodeId node);

/// Null: the place has no continuous backup. `now_ms` only limits the months that are tried in a
/// bucket, which refuses a wrong clock anyway. Errors: those of the place.
Result<std::optional<ContinuousBackup>> find_continuous(storage::Objects& place, WallMillis now_ms);
/// Whether the place is that of a continuous backup, or one of its months. Errors: the same.
Result<bool> is_continuous(storage::Objects& place);

/// Its name in the place, such as "2027-01/tail/7".
std::string name_of_segment(const ContinuousBackup& backup, uint64_t number);
/// Errors: errc::segment_missing, segment_damaged, segment_foreign, and those of the place.
Result<StoredSegment> get_segment(storage::Objects& place, const ContinuousBackup& backup,
                                  uint64_t number);
/// Reads the segments from `first` up to `backup.next_segment`, without decrypting them. Errors:
/// the same, for the first bad one.
Status check_segments(storage::Objects& place, const ContinuousBackup& backup, uint64_t first);

// For the node that writes. One thread appends to the tail. Another may add bases and remove
// months, with its own Objects and its own copy of the ContinuousBackup. Every step can be repeated
// after an error or a crash. All have the errors of the place.

/// Reads the place, and begins its first month if it is new. Errors: errc::backup_not_empty if it
/// has backups of another ledger, node or kind.
Result<ContinuousBackup> open_continuous(storage::Objects& place, const Hash32& owner,
                                         WallMillis now_ms);
/// From the next segment on, the tail is in the month of `now_ms`, if that is a later one. Call it
/// only while no segment has an unknown outcome.
Status begin_month_if_due(storage::Objects& place, ContinuousBackup& backup, const Hash32& owner,
                          WallMillis now_ms);

struct NewSegment {
    ByteView content;
    Height upto;             ///< the newest block that the tail has with it
    WallMillis time_ms = 0;  ///< when it was made
    Bytes note = {};         ///< see SegmentLabel::note
};
/// Stores it as `backup.next_segment`, and advances `backup`. It is encrypted unless `cipher` is
/// null. After an error the outcome is unknown, so repeat the call with the same content. Errors:
/// errc::segment_foreign if the number has other content; then open the place again.
Status append_segment(storage::Objects& place, ContinuousBackup& backup, const Hash32& owner,
                      const NewSegment& segment, const PartCipher* cipher);

/// Whether the newest month has no base for these recipients, or the tail after the newest base has
/// grown as large as that base. Only the writer of segments knows the third reason, a gap.
bool is_base_due(const ContinuousBackup& backup, const PartCipher* cipher);
/// Adds a base to the newest month of `backup`. Copy `backup` from the thread of the tail first,
/// and only then take the origin's snapshot: it must have all that the earlier segments have. Put
/// the result at the front of `bases`. Errors: also those of add_backup.
Result<BackupBase> add_base(storage::Objects& place, const ContinuousBackup& backup,
                            BackupOrigin& origin, WallMillis now_ms, const PartCipher* cipher);
/// Reads all its parts, and compares them with their hashes. Errors: errc::backup_damaged.
Status check_base(storage::Objects& place, const BackupBase& base);
/// Keeps the newest months; 0: all. It removes nothing unless one of them has a base, which it
/// checks first. Returns the names of the removed months. Errors: also errc::backup_damaged.
Result<std::vector<std::string>> remove_old_months(storage::Objects& place,
                                                   const ContinuousBackup& backup,
                                                   uint64_t months_kept);

}  // namespace holdfast::app
