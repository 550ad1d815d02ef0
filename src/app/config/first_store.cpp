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
        if (fs::is_directory(state, ignored)) fs::copy(state, folder, error);
        if (error) return storage::fail_at(storage::errc::cannot_write, folder, error);
        auto store = TRY(storage::open_rocks_store(folder, {.create = true}));
        if (fs::is_regular_file(state, ignored)) TRY(import_state_file(state, *store));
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
    return import_state_file(file, *store, chain::LedgerAge::begins);
}

}  // namespace holdfast::app
