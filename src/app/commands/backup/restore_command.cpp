// holdfast restore: restores a backup into a new folder, or replaces the lost data of a node. The
// backup must first pass the same checks as in `holdfast verify`.
#include <fmt/format.h>

#include "app/backup/backup.h"
#include "app/backup/backup_file.h"
#include "app/backup/backup_origin.h"
#include "app/backup/vault.h"
#include "app/backup/verify.h"
#include "app/client/bootstrap.h"
#include "app/client/operators_line.h"
#include "app/commands/verbs.h"
#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "app/config/node_keys.h"
#include "app/setup/replace_store.h"
#include "diagnosis/installation.h"
#include "storage/files.h"
#include "storage/placed_folder.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

struct RestoreArguments {
    std::string from, name, config, out;
    std::vector<std::string> identities;
    bool discard = false;
};

Result<BackupOrigin> find_backup_origin(const RestoreArguments& options) {
    std::error_code error;
    if (!storage::is_bucket(options.from) &&
        fs::exists(fs::path(options.from) / "config.toml", error))
        return origin_of(TRY(read_config(fs::path(options.from) / "config.toml")));
    const auto identities = TRY(read_identities(options.identities));
    const std::shared_ptr<storage::Objects> vault = TRY(open_vault(options.from, identities));
    const auto backup = TRY(find_backup(*vault, options.name, identities));
    return origin_in_vault(vault, backup, identities);
}

/// Writes a folder that a node can start with, and checks everything in it against the members'
/// signatures.
Result<Manifest> write_verified(const fs::path& folder, BackupOrigin& origin) {
    auto made = TRY(write_backup(folder, origin, [](uint64_t) {}));
    if (!origin.note.empty()) print_err("holdfast: the backup may lack blocks: {}\n", origin.note);
    const auto config = TRY(read_config(folder / "config.toml"));
    const auto found = TRY(verify_data(config));
    if (found.is_sound()) return made;
    return fail(errc::backup_damaged,
                fmt::format("{}: {}", folder.string(),
                            found.ledger.problems.empty() ? "the check failed"
                                                          : found.ledger.problems.front()));
}

/// Returns what happened to the journal. The old store is only set aside: it may be the only copy
/// of the newest blocks.
Result<std::string> put_in_place(const Config& config, const chain::Genesis& genesis,
                                 const fs::path& restored, Height height, Discard discard) {
    TRY(read_keys(config, genesis));  // a node that only shows a backup gets no journal
    const auto lock = TRY(storage::FolderLock::take(config.path(config.data)));
    const auto replaced = TRY(replace_store(config, genesis, restored / "data", discard));
    if (replaced.old_head > height)
        print_err(
            "holdfast: the old store reaches block {}, the backup only block {}. The old "
            "store stays, as store.discarded-N. The node must fetch the later blocks from other "
            "members\n",
            *replaced.old_head, height);
    return replaced.journal;
}

Result<ExitCode> restore(const RestoreArguments& options) {
    auto origin = find_backup_origin(options);
    if (!origin) return std::unexpected(as_backup_error(origin.error()));
    if (options.config.empty()) {
        const auto made = write_verified(options.out, *origin);
        if (!made) return std::unexpected(as_backup_error(made.error()));
        print_out(
            "{} contains the ledger up to block {}, and is sound; {}/README.txt describes how to "
            "use it\n",
            options.out, made->height, options.out);
        return ExitCode::ok;
    }
    const auto config = TRY(read_config(options.config));
    const auto genesis = TRY(read_genesis(config.path(config.genesis)));
    if (chain::genesis_hash(genesis) != chain::genesis_hash(origin->genesis))
        return fail(errc::init_other_ledger,
                    "the backup and the node's genesis belong to different ledgers");
    const fs::path data = config.path(config.data);
    TRY(check_links(data));
    std::error_code error;
    fs::create_directories(data, error);
    const fs::path beside = storage::draft_of(store_folder(data), "restoring");
    fs::remove_all(beside, error);
    const auto made = write_verified(beside, *origin);
    const Discard discard = options.discard ? Discard::everything : Discard::store;
    const auto placed = made ? put_in_place(config, genesis, beside, made->height, discard)
                             : std::unexpected(made.error());
    fs::remove_all(beside, error);
    restore_owner(config);
    if (!placed) return std::unexpected(made ? placed.error() : as_backup_error(made.error()));
    print_out(
        "node {} has the ledger up to block {}, and will fetch later blocks from the other "
        "members. {}\n"
        "start it: holdfast node --config {}\n"
        "If too many members have lost their journals, start none yet: follow \"All disks are "
        "lost\" in docs/operate/recover.md\n",
        config.id, made->height, *placed, diagnosis::shell_quoted(options.config));
    return ExitCode::ok;
}

}  // namespace

void add_restore_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<RestoreArguments>();
    const auto check = [](CLI::App& given) {
        if (given.count("--config") + given.count("--out") == 0)
            throw CLI::RequiredError("--config or --out");
    };
    CliCommand(app, "restore", "Restore a node from a backup")
        .runs(chosen, options, restore, check)
        .backup_place("from", options->from, options->identities)
        .backup_name(options->name)
        .config(options->config, "the stopped node whose data to replace")
        .option("--out", options->out, "New folder for the backup, instead of a node",
                opt::excludes("--config"))
        .option("--discard", options->discard, "Set the journal aside too, even if it is intact",
                opt::needs("--config"));
}

}  // namespace holdfast::app
