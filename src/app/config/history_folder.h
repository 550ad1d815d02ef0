// The chain of the network that a ledger continues: a folder of `holdfast import`, or the restored
// backup of a Holdfast ledger. It is only read.
#pragma once

#include <filesystem>

#include "chain/genesis/genesis.h"
#include "env/state_store.h"
#include "ledger/ledger_view.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc history_missing{"history.missing"};
inline constexpr Errc history_other{"history.other"};  ///< it does not end where the ledger begins
}  // namespace errc

/// In the folder of an import: a copy of the chain's genesis file.
inline constexpr std::string_view imported_genesis_name = "imported-genesis.json";

struct HistoryFolder {
    std::filesystem::path path;
    std::unique_ptr<env::StateStore> store;
    std::optional<chain::Genesis> ledger;  ///< of a Holdfast ledger; null: an imported chain

    [[nodiscard]] ledger::LedgerView reader() const { return ledger::reader_at_head(*store); }
    /// Where it ends, as a genesis names that.
    [[nodiscard]] Result<chain::PreviousChain> end() const;
    /// Errors: errc::history_other.
    [[nodiscard]] Status check_leads_to(const chain::Genesis& genesis) const;
};

bool is_history_folder(const std::filesystem::path& folder);
/// Errors: errc::history_missing, and those of storage.
Result<HistoryFolder> open_history(const std::filesystem::path& folder);

struct CopiedAccounts {
    chain::ImportedAccounts in_genesis;
    uint64_t count = 0;
};
/// Copies the state after its last block into a store without a ledger. Of a Holdfast ledger, it
/// leaves out the native contracts that the new one creates itself.
Result<CopiedAccounts> copy_last_state(const HistoryFolder& history, env::StateStore& into);

}  // namespace holdfast::app
