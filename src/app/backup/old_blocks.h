// Blocks that have left a node's store for the archive. A backup gets them too, from the highest
// range down, so that each can be checked against the block above it.
#pragma once

#include "app/backup/backup.h"
#include "archive/manifest.h"
#include "env/state_store.h"

namespace holdfast::app {

/// The ranges of the archive, and the lowest block of a store, from the store's records.
class ArchivedRanges {
  public:
    struct Range {
        archive::Manifest manifest;
        Hash32 name;  ///< the manifest's hash
    };

    /// Takes a record of the column `meta`; most have nothing of interest here.
    void look_at(ByteView key, ByteView value);

    [[nodiscard]] Height lowest_block() const { return lowest_block_; }
    [[nodiscard]] Height founding_block() const { return founding_block_; }
    /// By their first block, the newest first.
    [[nodiscard]] const std::map<Height, Range, std::greater<>>& all() const { return ranges_; }
    /// The size of those ranges with blocks that the store lacks.
    [[nodiscard]] uint64_t bytes_missing() const;

  private:
    Height lowest_block_, founding_block_;
    std::map<Height, Range, std::greater<>> ranges_;
};
ArchivedRanges archived_ranges(const env::StateView& view);

/// Until the store has all blocks, or the origin lacks the next ones: then its note reports that.
void put_old_blocks(env::StateStore& store, BackupOrigin& origin,
                    const std::function<void(uint64_t put)>& progress);

/// Adds to the note that the blocks before `first` are missing, and why.
void note_missing_blocks(BackupOrigin& origin, Height first, const Error& why);

}  // namespace holdfast::app
