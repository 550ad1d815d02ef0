// A copy of a ledger, in a folder that a node could start with: the store at a final block,
// settings and genesis, without keys and without a journal. It is written under a name that no node
// reads, synced, and only then renamed. The settings come last, so a folder with a `config.toml` is
// a complete backup.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>

#include "app/config/config.h"
#include "base/workers.h"
#include "chain/genesis/genesis.h"
#include "env/state_store.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc backup_not_empty{"backup.not_empty"};
inline constexpr Errc backup_unfinished{"backup.unfinished"};  ///< it was interrupted
}  // namespace errc

/// Describes a backup, as `backup.json` next to its store.
struct Manifest {
    Height height;
    Hash32 hash;
    WallMillis time_ms = 0;  ///< of that block
    Hash32 genesis;
    std::string engine;
    uint64_t store_bytes = 0;
};
/// Errors: errc::backup_unfinished if the file is incomplete or damaged.
Result<Manifest> read_manifest(const std::filesystem::path& data);

/// Where the records come from: a running node, or the folder of a stopped one.
struct BackupOrigin {
    std::string name;  ///< for messages
    chain::Genesis genesis;
    Config config;             ///< of the node, as far as it is known
    uint64_t store_bytes = 0;  ///< estimated size of the copy
    std::string note;          ///< why blocks may be missing; otherwise empty
    /// The next piece, as storage::read_records returns it; null: there are no more.
    std::function<Result<std::optional<Bytes>>()> next;
    /// For blocks that are not in the pieces: the archive's range with this block, as
    /// archive::decode_range takes it. Errors: the reason why it is missing, for messages.
    std::function<Result<Bytes>(Height height)> old_blocks;
    /// Lets `next` continue at this cursor of storage::read_records, if it lies further ahead.
    /// Null: all pieces are read.
    std::function<void(const Bytes& cursor)> skip_to = {};
    /// Executes the blocks that follow the pieces, in the store that was made of them. It may use
    /// the name `scratch` for a folder meanwhile. Null: there are none.
    std::function<Status(env::StateStore& store, const std::filesystem::path& scratch)> add_blocks =
        {};
    bool keeps_uncertified = false;  ///< only a recovery may use blocks without a certificate
};

/// Without the passes to other ledgers, which any reader of the settings could use. And without
/// the section `backup`, so that no node that starts from a copy changes the original's backups.
Config without_passes(Config config);

/// Takes all pieces, up to the first error.
Status each_piece(const BackupOrigin& origin, const std::function<Status(ByteView piece)>& take);

/// `folder` must be empty or missing, and is so again after an error. Errors:
/// errc::backup_not_empty, those of storage/store_copy.h, of ledger::Ledger::open, and of the
/// origin. Missing old blocks are no error: the origin's note names them.
Result<Manifest> write_backup(const std::filesystem::path& folder, BackupOrigin& origin,
                              const std::function<void(uint64_t written)>& progress);

/// Rolls back the blocks above the newest certified or final one. Errors: those of
/// ledger::Ledger::open and roll_back.
Status roll_back_uncertified(env::StateStore& store, const chain::Genesis& genesis);

/// Whether a backup can be written there. Errors: errc::backup_not_empty.
Status check_empty(const std::filesystem::path& folder);
/// Checks the same, and creates the folder. Returns whether it is new.
Result<bool> make_empty_folder(const std::filesystem::path& folder);
/// Empties a folder that was empty before, or deletes one that did not exist (`is_new`).
void clean_up_folder(const std::filesystem::path& folder, bool is_new);
/// Whether this folder has an interrupted backup.
bool is_unfinished(const std::filesystem::path& folder);

/// "12.3 MB", "40 kB" or "999 bytes".
std::string size_text(uint64_t bytes);

/// Calls `job` for each number below `count`, the lowest first, and returns when all have ended.
/// The caller's thread works too, so this also succeeds where no thread can be started.
void on_all_cores(size_t count, const std::function<void(size_t)>& job);
/// The same, for the execution of blocks.
Workers& all_cores();

}  // namespace holdfast::app
