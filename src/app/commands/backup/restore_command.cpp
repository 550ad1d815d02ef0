// holdfast restore: restores a backup into a new folder, or replaces the lost data of a node. The
// backup must first pass the same checks as in `holdfast verify`.
#include <fmt/format.h>

#include "app/backup/restore_backup.h"
#include "app/backup/vault.h"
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

Result<RestoredBackup> restore_and_warn(const BackupChoice& from, const fs::path& folder) {
    auto restored = TRY(restore_backup(from, folder, TailEnd::certified));
    for (const Error& error : restored.skipped)
        print_err("holdfast: the restore did without a part of the backup: {}\n", describe(error));
    if (!restored.note.empty())
        print_err("holdfast: the backup may lack blocks: {}\n", restored.note);
    return restored;
}

/// If a tail has ended early, the result is usable, but it is no success.
Result<ExitCode> outcome_of(const RestoredBackup& restored) {
    if (!restored.early_end) return ExitCode::ok;
    Error error = *restored.early_end;
    error.detail += fmt::format(". The blocks up to {} are restored, and later ones are not",
                                restored.manifest.height);
    return std::unexpected(std::move(error));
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
    auto identities = TRY(read_identities(options.identities));
    const BackupChoice from{
        .place = options.from, .name = options.name, .identities = std::move(identities)};
    if (options.config.empty()) {
        const auto made = TRY(restore_and_warn(from, options.out));
        print_out(
            "{} contains the ledger up to block {}, and is sound; {}/README.txt describes how to "
            "use it\n",
            options.out, made.manifest.height, options.out);
        return outcome_of(made);
    }
    const auto ledger = genesis_of_backup(from);
    if (!ledger) return std::unexpected(as_backup_error(ledger.error()));
    const auto config = TRY(read_config(options.config));
    const auto genesis = TRY(read_genesis(config.path(config.genesis)));
    if (chain::genesis_hash(genesis) != *ledger)
        return fail(errc::init_other_ledger,
                    "the backup and the node's genesis belong to different ledgers");
    const fs::path data = config.path(config.data);
    TRY(check_links(data));
    std::error_code error;
    fs::create_directories(data, error);
    const fs::path beside = storage::draft_of(store_folder(data), "restoring");
    fs::remove_all(beside, error);
    const auto made = restore_and_warn(from, beside);
    const Discard discard = options.discard ? Discard::everything : Discard::store;
    const auto placed = made ? put_in_place(config, genesis, beside, made->manifest.height, discard)
                             : std::unexpected(made.error());
    fs::remove_all(beside, error);
    restore_owner(config);
    if (!placed) return std::unexpected(placed.error());
    print_out(
        "node {0} has the ledger up to block {1}, and will fetch later blocks from the other "
        "members. {2}\n"
        "start it: holdfast node --config {3}\n"
        "If the ledger has lost its quorum, start no node yet. Run this instead, as "
        "docs/operate/recover.md describes: holdfast recover --config {3}\n",
        config.id, made->manifest.height, *placed, diagnosis::shell_quoted(options.config));
    return outcome_of(*made);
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
