// What the backups in one place share: chunks of the store's records, and old blocks that only the
// archive had. Each is stored once, under its hash.
#pragma once

#include <map>

#include "app/backup/old_blocks.h"
#include "app/backup/vault.h"
#include "crypto/hash.h"

namespace holdfast::app {

/// The object that lists the parts of an interrupted backup; empty after a complete one.
inline constexpr std::string_view unfinished_parts = "unfinished";

/// Collects what identifies a store's history from its records in the column `meta`.
class HistoryRecords {
  public:
    void look_at(ByteView key, ByteView value);
    /// With proof of work: final.
    [[nodiscard]] Height certified() const { return certified_; }
    /// Of the recoveries, and of the record of one block's header.
    [[nodiscard]] Hash32 hash_with(ByteView header) const;

  private:
    Height certified_;
    Bytes recoveries_;
};

class VaultParts {
  public:
    /// `before`: a backup there with known parts, or null. `made` counts what is added. All of them
    /// must outlive this object.
    VaultParts(storage::Objects& vault, const VaultBackup* before, const PartCipher* cipher,
               AddedBackup& made);

    /// Call these first and last: parts of an interrupted backup are not stored again. `is_first`:
    /// there is no backup yet.
    Status begin(bool is_first);
    void finish();
    /// After a failure. The parts are also noted from time to time.
    Status note_parts();

    /// Records, as of storage::read_records.
    Status add(ByteView piece);
    /// Call it after the last record.
    Status end_records();
    /// Adds blocks that no record and no earlier backup has. The origin's note names missing ones.
    Status add_old_blocks(BackupOrigin& origin, const std::function<void(uint64_t read)>& progress);
    /// What recognises content with this hash: the hash itself, or a label.
    [[nodiscard]] Hash32 label_of(const Hash32& hash) const;

  private:
    [[nodiscard]] Hash32 key_name() const;
    [[nodiscard]] Hash32 seal_of(const EncryptedBackup& noted) const;
    Status put_noted();
    /// Whether the place has this part now, undamaged. A list shows only that it once had. Errors:
    /// storage::errc::bucket_unreachable.
    Result<bool> is_intact(const Hash32& hash);
    /// Stores it, unless it is known and intact. Returns its label and the name of the part.
    Result<std::pair<Hash32, Hash32>> put(ByteView bytes);
    Status end_chunk();

    storage::Objects& vault_;
    const PartCipher* cipher_;
    AddedBackup& made_;
    std::map<Hash32, Hash32> known_;             ///< parts by their labels
    std::map<Hash32, Hash32> new_parts_;         ///< those that no backup there has
    size_t noted_parts_ = 0;                     ///< how many of them were noted
    std::map<Hash32, VaultRange> known_ranges_;  ///< by the labels of their manifests
    std::map<Hash32, bool> intact_;              ///< the parts that this backup has read or written
    crypto::PrefixedSha256 hash_of_key_{{}};     ///< of a record; decides where chunks end
    Bytes chunk_;
    ArchivedRanges archived_;
    HistoryRecords history_;
};

/// Returns the hash, which names the part.
Result<Hash32> put_part(storage::Objects& vault, ByteView bytes);
/// Decrypts it with `identities`, unless they are null. Errors: errc::backup_damaged,
/// age::errc::wrong_identity.
Result<Bytes> read_part(storage::Objects& vault, const Hash32& hash,
                        const age::Identities* identities = nullptr);

}  // namespace holdfast::app
