// Finds the newest store that this member can reach by itself: its own, one that was set aside, or
// a backup's. That one becomes the node's store, and the old one is set aside.
#pragma once

#include "app/recover/recover.h"
#include "chain/genesis/genesis.h"
#include "chain/members/recovery.h"
#include "env/state_store.h"

namespace holdfast::app {

struct StoreFindings {
    bool has_damaged_copy = false;  ///< it may have had later blocks
};
/// The caller has locked the data folder. Afterwards it has a sound store, if only an empty one.
/// No other copy is read if the member's own is certified up to `enough`. Errors:
/// errc::recovery_drops_blocks or ledger::errc::histories_conflict if a copy contradicts the store;
/// those of backups and of `create_store`.
Result<StoreFindings> use_newest_store(const Config& config, const chain::Genesis& genesis,
                                       const RecoverOptions& options, std::optional<Height> enough);

/// For recoveries that were approved without this member: prints which of its transactions they
/// lack, and returns whether there are any. Errors: ledger::errc::histories_conflict.
Result<bool> show_dropped_blocks(const std::filesystem::path& data, const chain::Genesis& genesis,
                                 const env::StateView& store, const chain::Recoveries& all);

/// Leaves a copy of the store as store.discarded-N. The caller has locked the data folder.
Status keep_copy_of_store(const std::filesystem::path& data);

}  // namespace holdfast::app
