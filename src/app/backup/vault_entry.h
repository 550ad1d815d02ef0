// One backup in a vault, and its text in `backups/NAME`. An encrypted backup has two: its own list,
// which is a part like others, and a public text without genesis, settings or order of the parts.
#pragma once

#include <map>

#include "app/backup/backup.h"
#include "app/backup/stored_segment.h"
#include "app/client/responses.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc backup_damaged{"backup.damaged"};  ///< a part is missing or was changed
}  // namespace errc

/// Blocks that had left the node's store, as archive::decode_range takes them.
struct VaultRange {
    Hash32 manifest;  ///< its hash names the range
    Hash32 hash;      ///< of the part
    uint64_t bytes = 0;
    Height from, upto;
};
/// What anyone can read of an encrypted backup. Labels are as in part_cipher.h.
struct EncryptedBackup {
    Hash32 list;                     ///< the part with the backup's own list
    Hash32 key;                      ///< names the key of the labels
    Hash32 ledger;                   ///< the label of its genesis
    std::map<Hash32, Hash32> parts;  ///< of records: the hash of each, by its label
    std::map<Hash32, VaultRange>
        ranges;   ///< by the labels of their manifests, which it has instead
    Hash32 seal;  ///< of what `sealed_text` returns: PartCipher::seal
};
/// The parts of a backup that a later one may use again.
Bytes sealed_text(const EncryptedBackup& backup);
/// Where an increment can continue a backup.
struct BackupEnd {
    Height certified;
    Hash32 history;  ///< identifies that block and the recoveries; if encrypted, as a label
    bool operator==(const BackupEnd&) const = default;
};
/// The tail of a base, and the block after which it begins.
struct TailStart {
    std::string name;
    uint64_t recoveries = 0;
    Hash32 instance;  ///< tag_of_instance, after those recoveries
    Height height;
    [[nodiscard]] LedgerReach reach() const { return {recoveries, height, height}; }
};
struct SavedTailStart : TailStart {
    void read(Fields& json);
};
boost::json::object json_of(const TailStart& tail);

struct VaultBackup {
    std::string name;      ///< when it was made, and the height
    std::string previous;  ///< the one before it; empty: it is the first
    Height height;
    WallMillis time_ms = 0;  ///< when it was made
    chain::Genesis genesis;
    Config config;
    uint64_t bytes = 0;  ///< of all chunks and ranges, before they are encrypted
    std::vector<Hash32> chunks;
    std::vector<VaultRange> ranges;  ///< the newest first
    /// Earlier blocks are missing; 0: none are; null: an earlier program did not check.
    std::optional<Height> first_block;
    std::optional<EncryptedBackup> encrypted;
    /// An increment has only the blocks after the previous backup: see increment.h.
    bool is_increment = false;
    std::optional<BackupEnd> end;   ///< null: the next backup must be a full one
    std::optional<TailStart> tail;  ///< only in a base of a continuous backup
    /// Encrypted, and read without an identity: genesis and settings are unknown, and the parts are
    /// in any order.
    bool is_locked = false;
};

/// Parts that no backup has yet, in the form of one. Its key is zero if they are not encrypted.
std::string to_text(const EncryptedBackup& noted);
/// Without parts if the text is invalid.
EncryptedBackup read_noted(ByteView text);

std::string to_text(const VaultBackup& backup);
std::string public_text(const VaultBackup& backup);
/// Reads either. The result is locked if this is the public text. Errors: errc::backup_damaged.
Result<VaultBackup> read_backup(const std::string& name, ByteView bytes);

}  // namespace holdfast::app
