// The folders of nodes: what they contain, and how they are created.
#include "app/config/data_folder.h"

#include <algorithm>

#include <fmt/format.h>
#include <unistd.h>

#include "app/config/config.h"
#include "app/config/first_store.h"
#include "app/config/genesis_file.h"
#include "app/config/keys.h"
#include "journal/recovery.h"
#include "ledger/recovery/recoveries.h"
#include "storage/files.h"
#include "storage/placed_folder.h"
#include "storage/posix.h"
#include "storage/rocks_store.h"
#include "storage/store_copy.h"

namespace holdfast::app {
namespace {

// Journals and stores as folders.

namespace fs = std::filesystem;

constexpr std::string_view restart_note_name = "restart";

Status create_journal_in(const fs::path& folder, const journal::Identity& identity,
                         journal::JoinMode join_mode) {
    TRY(make_folder(folder));
    auto device = TRY(storage::open_journal_folder(folder));
    return journal::Journal::create(*device, identity, join_mode, random_number());
}

/// The journal for after a recovery, until the store has followed it.
fs::path next_journal(const fs::path& data) {
    return storage::draft_of(journal_folder(data), "next");
}

Result<bool> is_journal_of(const fs::path& folder, const Hash32& instance) {
    if (!TRY(storage::path_exists(folder))) return false;
    const auto device = TRY(storage::open_journal_folder(folder, storage::LockMode::read));
    return journal::scan(*device, {.genesis = instance, .node = {}}).finding ==
           journal::Finding::wrong_node;  // right ledger; the node does not matter
}

Result<Hash32> stored_instance(const fs::path& data, const chain::Genesis& genesis) {
    const auto store = TRY(storage::open_rocks_store(store_folder(data), {.read_only = true}));
    return ledger::newest_instance(*store, chain::genesis_hash(genesis));
}

}  // namespace

fs::path journal_folder(const fs::path& data) {
    return data / "journal";
}

fs::path store_folder(const fs::path& data) {
    return data / "store";
}

fs::path archive_folder(const fs::path& data) {
    return data / "archive";
}

std::vector<fs::path> written_folders(const fs::path& data) {
    return {data, store_folder(data), journal_folder(data), archive_folder(data)};
}

Status check_links(const fs::path& data) {
    for (const fs::path& folder : written_folders(data)) TRY(storage::check_link(folder));
    return {};
}

bool is_restored(const std::filesystem::path& data) {
    return storage::is_there(data / manifest_name) && !storage::has_content(journal_folder(data));
}

Status check_data(const Config& config, const chain::Genesis& genesis) {
    const auto data = config.path(config.data);
    for (const auto& folder : written_folders(data)) {
        TRY(storage::check_link(folder));
        const int reason = ::access(folder.c_str(), R_OK | W_OK | X_OK) == 0 ? 0 : errno;
        if (reason == 0 || reason == ENOENT) continue;
        const std::string owner =
            fmt::format("; the user who runs this node (number {}) must own it", ::geteuid());
        return fail(storage::errc::cannot_write,
                    fmt::format("{}: {}{}", folder.string(), storage::errno_text(reason),
                                reason == EACCES ? owner : ""),
                    storage::repair_of_errno(reason));
    }
    if (storage::has_content(journal_folder(data)) || storage::has_content(store_folder(data)))
        return {};
    // Founding a node again would forget its votes. A node with a history has run. Without one,
    // only the operator knows, so the step that is always safe comes first.
    const bool may_be_new = genesis.members.find(NodeId(config.id)) != nullptr &&
                            !storage::is_there(data / history_folder_name);
    return fail(journal::errc::missing,
                fmt::format("{} has neither journal nor store{}", data.string(),
                            may_be_new ? ". If its disk was lost, run `holdfast init --rejoin "
                                         "--config FILE`. Only if this founder has never run, "
                                         "run `holdfast init --found --config FILE` instead"
                                       : ""));
}

Status create_journal(const fs::path& data, const journal::Identity& identity,
                      journal::JoinMode join_mode) {
    return create_atomically(journal_folder(data), [&](const fs::path& folder) {
        return create_journal_in(folder, identity, join_mode);
    });
}

Status set_aside_all_but_store(const fs::path& data) {
    TRY(storage::set_aside(journal_folder(data)));
    for (const std::string_view name :
         {shared_records_name, restart_plan_name, restart_approval_name, restart_note_name,
          prepared_plan_name, log_index_name, history_folder_name, contract_sources_name,
          manifest_name})
        TRY(storage::rename_aside(data / name));
    return {};
}

Hash32 instance_of(const fs::path& data, const chain::Genesis& genesis) {
    const auto stored = stored_instance(data, genesis);
    return stored ? *stored : chain::genesis_hash(genesis);
}

Status prepare_restart(const fs::path& data, const journal::Identity& identity,
                       const Hash32& instance) {
    TRY(storage::set_aside(journal_folder(data)));
    TRY(create_journal(data, identity, journal::JoinMode::rejoin));
    return storage::write_file(data / restart_note_name, view_of(to_hex0x(instance.view())), 0644);
}

void forget_restart(const fs::path& data) {
    std::error_code ignored;
    fs::remove(data / restart_note_name, ignored);
    fs::remove(data / prepared_plan_name, ignored);
}

std::optional<Hash32> prepared_restart(const fs::path& data) {
    constexpr size_t bytes_max = 100;
    const auto note = storage::read_file(data / restart_note_name, bytes_max);
    return note ? fixed_from_hex<Hash32>(text_of(*note)) : std::nullopt;
}

Status apply_recovery(const Config& config, const node::RecoveryPlan& recovery,
                      std::optional<journal::JoinMode> join_mode) {
    const chain::Genesis genesis =
        chain::without_accounts(TRY(read_genesis(config.path(config.genesis))));
    const fs::path data = config.path(config.data);
    TRY(check_links(data));
    const auto lock = TRY(storage::FolderLock::take(data));
    const Hash32 instance = recovery.newest().name();
    // It was done before: since then, the journal may have votes.
    if (TRY(stored_instance(data, genesis)) == instance) return finish_recovery(data, instance);
    if (join_mode && prepared_restart(data) == instance) join_mode = journal::JoinMode::newborn;
    const fs::path next = next_journal(data);
    std::error_code ignored;
    fs::remove_all(next, ignored);
    if (join_mode)
        TRY(create_journal_in(next, {.genesis = instance, .node = NodeId(config.id)}, *join_mode));
    {
        const auto store = TRY(storage::open_rocks_store(store_folder(data), {}));
        if (auto ok = node::apply_recovery(*store, genesis, recovery); !ok) {
            fs::remove_all(next, ignored);
            return ok;
        }
    }
    forget_restart(data);  // before this node can vote: after a later loss it is no newborn
    return finish_recovery(data, instance);
}

Status finish_recovery(const fs::path& data, const Hash32& instance) {
    const fs::path next = next_journal(data);
    if (!storage::is_there(next)) return {};
    const bool is_for_instance = TRY(is_journal_of(next, instance));
    // A journal that has followed already may have votes.
    const bool has_followed = TRY(is_journal_of(journal_folder(data), instance));
    if (has_followed || !is_for_instance) {
        std::error_code ignored;
        fs::remove_all(next, ignored);
        return {};
    }
    TRY(storage::set_aside(journal_folder(data)));
    return storage::put_in_place(next, journal_folder(data));
}

// Finding the nodes of a cluster's folder.

std::vector<ClusterNode> cluster_nodes(const std::filesystem::path& folder,
                                       std::vector<Error>* unread) {
    std::vector<ClusterNode> nodes;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
        const auto file = entry.path() / "config.toml";
        if (!std::filesystem::exists(file, error) && error != std::errc::permission_denied)
            continue;
        if (entry.path().filename() == "lost+found") continue;
        const auto config = read_config(file);
        if (!config && unread != nullptr) unread->push_back(config.error());
        if (!config) continue;
        nodes.push_back({.id = config->id,
                         .folder = entry.path(),
                         .config_file = file,
                         .api = local_address(*config, config->listen.api).text(),
                         .peers = config->listen.peers});
    }
    std::ranges::sort(nodes, {}, &ClusterNode::id);
    return nodes;
}

// The unfinished folder is on the disk of the final one, so that renaming is enough.

namespace fs = std::filesystem;

Status create_atomically(const fs::path& folder,
                         const std::function<Status(const fs::path&)>& fill) {
    std::error_code ignored;
    TRY(storage::check_link(folder));
    if (storage::has_content(folder)) return fill(folder);
    const fs::path unfinished = storage::draft_of(folder, "new");
    fs::remove_all(unfinished, ignored);
    Status done = fill(unfinished);
    if (done) done = storage::sync_tree(unfinished);
    if (done) done = storage::put_in_place(unfinished, folder);
    if (!done) fs::remove_all(unfinished, ignored);
    return done;
}

}  // namespace holdfast::app
