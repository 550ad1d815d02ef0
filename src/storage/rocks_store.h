// The state store on RocksDB: one atomic batch for each block, never synced on the hot path.
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>

#include "base/result.h"
#include "env/state_store.h"
#include "storage/files.h"

namespace holdfast::storage {

/// How soon the disk space of erased data is freed.
struct ReclaimPace {
    std::chrono::milliseconds check_every = std::chrono::seconds(2);
    /// When to free an amount that is too small to be worth a merge.
    std::chrono::milliseconds small_erase_delay = std::chrono::hours(24);
    /// Logs keep erased data until each column has written its newest data to tables. More tables
    /// mean more merges: so this happens only this often, or when the logs are as large as the
    /// memory for writes.
    std::chrono::milliseconds free_logs_every = std::chrono::minutes(10);
};

struct RocksOptions {
    size_t cache_bytes = 64 << 20;
    size_t write_buffer_bytes = 32 << 20;
    size_t open_files_max = 512;
    size_t background_threads = 2;  ///< that write and merge tables
    bool read_only = false;         ///< for `verify` and other checks
    bool check_tables = false;      ///< reads every byte, and compares it with its checksum
    bool create = false;            ///< only for `init`; otherwise a missing store is an error
    ReclaimPace reclaim = {};
};

/// Errors: errc::cannot_open, errc::cannot_read, errc::in_use, errc::no_space, errc::damaged
/// (flushed data is lost).
Result<std::unique_ptr<env::StateStore>> open_rocks_store(const std::filesystem::path& folder,
                                                          const RocksOptions& options);

/// Opens a damaged store for reading what is left. `get` takes a record that it cannot read for a
/// missing one, and `scan` must not be called. Errors: as above, if even the list of its files is
/// damaged.
Result<std::unique_ptr<env::StateView>> open_damaged_store(const std::filesystem::path& folder);

}  // namespace holdfast::storage
