// Checks a stopped node's folder, or a backup.
#include "app/backup/verify.h"

#include <fmt/format.h>

#include "app/backup/backup.h"
#include "app/backup/backup_file.h"
#include "app/backup/continuous_place.h"
#include "app/backup/vault.h"
#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "ledger/recovery/recoveries.h"
#include "node/shared/journal_sync_point.h"
#include "storage/files.h"
#include "storage/placed_folder.h"
#include "storage/rocks_store.h"

namespace holdfast::app {

std::string_view to_string(journal::Finding finding) {
    switch (finding) {
        case journal::Finding::missing:
            return "missing";
        case journal::Finding::wrong_node:
            return "another node's";
        case journal::Finding::wrong_genesis:
            return "another ledger's";
        case journal::Finding::unsupported:
            return "of another format";
        case journal::Finding::intact:
            return "intact";
        case journal::Finding::damaged:
            return "damaged";
    }
    return "unknown";
}

// config.toml is the last file of a backup, so an incomplete one has none.
Result<Config> read_settings_of_data(const std::filesystem::path& file) {
    const auto folder = file.has_parent_path() ? file.parent_path() : std::filesystem::path(".");
    if (is_backup_file(folder.string()) || storage::is_there(folder / encrypted_marker))
        return fail(app::errc::backup_locked, folder.string());
    if (storage::is_there(folder / continuous_marker) && !storage::is_there(file))
        return fail(app::errc::backup_incremental, folder.string() + " has a continuous backup");
    if (storage::is_there(folder / "chunks") && !storage::is_there(file))
        return fail(app::errc::backup_incremental, folder.string());
    if (is_unfinished(folder))
        return fail(app::errc::backup_unfinished,
                    fmt::format("{}: the backup was interrupted, or is still being written; if it "
                                "was interrupted, delete the folder and create another one",
                                folder.string()));
    return read_config(file);
}

Result<Verified> verify_data(const Config& config) {
    const auto genesis = TRY(read_genesis(config.path(config.genesis)));
    const auto data = config.path(config.data);
    const auto lock = TRY(storage::FolderLock::take_to_read(data));
    Verified result;
    if (storage::is_there(data / manifest_name)) result.backup = TRY(read_manifest(data));
    storage::RocksOptions options{.cache_bytes = config.store.cache_bytes, .read_only = true};
    const auto store = storage::open_rocks_store(store_folder(data), options);
    if (!store && result.backup)
        return fail(app::errc::backup_unfinished,
                    fmt::format("its store cannot be opened: {}", describe(store.error())));
    if (!store) return std::unexpected(store.error());
    // Damage in a node's own tables is found below, and ends the process with the repair.
    options.check_tables = true;
    if (result.backup)
        if (const auto whole = storage::open_rocks_store(store_folder(data), options); !whole)
            return std::unexpected(as_backup_error(whole.error()));
    const ledger::LedgerView reader((*store)->snapshot());
    result.ledger = ledger::verify(reader, genesis, on_all_cores);
    if (result.backup && reader.block_hash(result.backup->height) != result.backup->hash)
        result.ledger.problems.push_back(fmt::format(
            "block {}: not the one that the backup was made of, or none", result.backup->height));

    result.has_journal = storage::has_content(journal_folder(data));
    if (!result.has_journal) return result;
    const auto device =
        TRY(storage::open_journal_folder(journal_folder(data), storage::LockMode::read));
    const journal::Scan scan = journal::scan(
        *device,
        {.genesis = ledger::newest_instance(reader.view(), chain::genesis_hash(genesis)),
         .node = NodeId(config.id)},
        node::known_sync_point(reader));
    result.journal = scan.finding;
    result.journal_note = scan.note;
    result.journal_records = scan.records.size();
    return result;
}

}  // namespace holdfast::app
