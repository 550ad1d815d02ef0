// Finds the newest store that this member can reach by itself: its own, one that was set aside, or
// a backup's. That one becomes the node's store, and the old one is set aside.
#pragma once

#include "app/recover/recover.h"
#include "chain/genesis/genesis.h"

namespace holdfast::app {

/// The caller has locked the data folder. Afterwards it has a sound store, if only an empty one.
/// Errors: errc::recovery_drops_blocks if a copy has later blocks but contradicts the store; those
/// of backups and of `create_store`.
Status use_newest_store(const Config& config, const chain::Genesis& genesis,
                        const RecoverOptions& options, bool reads_backups);

/// Leaves a copy of the store as store.discarded-N. The caller has locked the data folder.
Status keep_copy_of_store(const std::filesystem::path& data);

}  // namespace holdfast::app
