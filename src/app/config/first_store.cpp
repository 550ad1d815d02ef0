// Creates a store, for one node or for several.
#include "app/config/first_store.h"

#include <fmt/format.h>

#include "app/config/data_folder.h"
#include "app/config/state_file.h"
#include "ledger/ledger.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {

namespace fs = std::filesystem;

Status make_folder(const fs::path& folder) {
    std::error_code error;
    fs::create_directories(folder, error);
    if (error) return storage::fail_at(storage::errc::cannot_write, folder, error);
    return {};
}

Status create_store(const fs::path& data, const chain::Genesis& genesis, const fs::path& state) {
    return create_atomically(store_folder(data), [&](const fs::path& folder) -> Status {
        TRY(make_folder(folder));
        std::error_code error, ignored;
        const bool is_history = is_history_folder(state);
        if (!is_history && fs::is_directory(state, ignored)) fs::copy(state, folder, error);
        if (error) return storage::fail_at(storage::errc::cannot_write, folder, error);
        auto store = TRY(storage::open_rocks_store(folder, {.create = true}));
        if (fs::is_regular_file(state, ignored)) TRY(import_state_file(state, *store));
        if (is_history) {
            const HistoryFolder history = TRY(open_history(state));
            TRY(history.check_leads_to(genesis));
            TRY(copy_last_state(history, *store));
        }
        TRY(ledger::Ledger::create(*store, genesis));
        store->flush();
        return {};
    });
}

Result<ImportedState> import_once(const fs::path& file, const fs::path& folder) {
    std::error_code ignored;
    fs::remove_all(folder, ignored);
    TRY(make_folder(folder));
    const auto store = TRY(storage::open_rocks_store(folder, {.create = true}));
    if (!is_history_folder(file)) return import_state_file(file, *store, chain::LedgerAge::begins);
    const HistoryFolder history = TRY(open_history(file));
    const CopiedAccounts copied = TRY(copy_last_state(history, *store));
    auto former = TRY(former_network(history));
    return ImportedState{
        .in_genesis = copied.in_genesis, .accounts = copied.count, .former = std::move(former)};
}

}  // namespace holdfast::app
