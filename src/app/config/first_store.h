// The store that a node starts with: block 0, with the accounts that genesis lists, or with
// imported ones.
#pragma once

#include <cstdint>
#include <filesystem>

#include "app/config/former_network.h"
#include "chain/genesis/genesis.h"

namespace holdfast::app {

/// What an import of accounts has found, for the operator to compare with the other network.
struct ImportedState {
    chain::ImportedAccounts in_genesis;
    uint64_t accounts = 0;
    FormerNetwork former = {};  ///< only for a new ledger
    bool operator==(const ImportedState&) const = default;
};

/// Creates parent folders too. Errors: storage::errc::cannot_write.
Status make_folder(const std::filesystem::path& folder);

/// `state` has the accounts that genesis names but does not list: a file, a history, or a folder
/// into which they were imported. Errors: those of ledger::Ledger::create, storage and
/// import_state_file.
Status create_store(const std::filesystem::path& data, const chain::Genesis& genesis,
                    const std::filesystem::path& state);

/// Imports a file or a history once, for several new nodes. Deletes what an interrupted `init` left
/// in `folder`.
Result<ImportedState> import_once(const std::filesystem::path& file,
                                  const std::filesystem::path& folder);

}  // namespace holdfast::app
