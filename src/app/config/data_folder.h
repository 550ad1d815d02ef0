// The folders of nodes: what they contain, and how they are created.
#pragma once

#include <filesystem>
#include <functional>
#include <vector>

#include "app/config/config.h"
#include "base/result.h"
#include "chain/genesis/genesis.h"
#include "journal/journal.h"
#include "node/members/recovery.h"

namespace holdfast::app {

// The content of a node's data folder. Folders are created, set aside and replaced so that a crash
// in between leaves either the old or the new one.

/// Where journal and store of a data folder are.
std::filesystem::path journal_folder(const std::filesystem::path& data);
std::filesystem::path store_folder(const std::filesystem::path& data);
std::filesystem::path archive_folder(const std::filesystem::path& data);  ///< pieces of old blocks
/// These three and `data`. Each may be on a disk of its own (storage/placed_folder.h).
std::vector<std::filesystem::path> written_folders(const std::filesystem::path& data);
/// Refuses links that lead nowhere, before a repair changes anything.
Status check_links(const std::filesystem::path& data);

/// The file next to the store that describes the backup.
inline constexpr std::string_view manifest_name = "backup.json";
/// A prepared member's copy of refound.json. Members on one machine share that file, and the first
/// one that starts deletes it.
inline constexpr std::string_view prepared_plan_name = "prepared-plan.json";
// Other entries that follow from the store: see set_aside_all_but_store.
inline constexpr std::string_view shared_records_name = "shared";
inline constexpr std::string_view restart_plan_name = "restart-plan";
inline constexpr std::string_view restart_approval_name = "restart-approval";
inline constexpr std::string_view log_index_name = "log_index";
inline constexpr std::string_view history_folder_name = "history";
inline constexpr std::string_view contract_sources_name = "contracts";

/// There is a backup's store, and no journal.
bool is_restored(const std::filesystem::path& data);

/// Whether this node has a data folder in which it may have worked before, and may write there.
/// Errors: journal::errc::missing, storage::errc::cannot_write.
Status check_data(const Config& config, const chain::Genesis& genesis);

/// A new journal in `data`.
Status create_journal(const std::filesystem::path& data, const journal::Identity& identity,
                      journal::JoinMode join_mode);
/// For a private ledger that gets another store: sets aside what followed from the old one.
Status set_aside_all_but_store(const std::filesystem::path& data);

/// The name of the newest recovery in this folder's store. If there is none, the hash of genesis.
Hash32 instance_of(const std::filesystem::path& data, const chain::Genesis& genesis);

/// Applies a recovery to a stopped node (node/members/recovery.h). Without `join_mode`, the node
/// gets no journal, so it has no vote. Errors: those of node::apply_recovery, genesis and files.
Status apply_recovery(const Config& config, const node::RecoveryPlan& recovery,
                      std::optional<journal::JoinMode> join_mode);
/// For a ledger that lost all disks: prepares this node to restart as `instance`. Until enough
/// operators have approved that, its journal has no vote. Once other members report the restart,
/// the node takes part in it as a newborn.
Status prepare_restart(const std::filesystem::path& data, const journal::Identity& identity,
                       const Hash32& instance);
void forget_restart(const std::filesystem::path& data);
/// The restart that this node is prepared for; null: none.
std::optional<Hash32> prepared_restart(const std::filesystem::path& data);

/// Finishes a recovery that a crash interrupted. Call it at each start, before opening the journal.
Status finish_recovery(const std::filesystem::path& data, const Hash32& instance);

// A folder that `holdfast init` made, with all its nodes on this machine.

struct ClusterNode {
    uint64_t id = 0;
    std::filesystem::path folder, config_file;
    std::string api, peers;  ///< endpoints
};

/// Every folder inside with a readable configuration, by ascending id. The errors of other
/// configurations are added to `unread`, if that is given.
std::vector<ClusterNode> cluster_nodes(const std::filesystem::path& folder,
                                       std::vector<Error>* unread = nullptr);

/// Creates a folder so that an interruption leaves all of it or nothing under its name. Commands
/// take a store or a journal that exists for a complete one.
/// `fill` creates the folder that it is given, which is then synced and put in place. If `folder`
/// already has content, `fill` gets that. Errors: those of `fill`, storage::errc::cannot_write,
/// storage::errc::no_space.
Status create_atomically(const std::filesystem::path& folder,
                         const std::function<Status(const std::filesystem::path&)>& fill);

}  // namespace holdfast::app
