// Checks a stopped node's whole data folder again, and trusts nothing in it.
#pragma once

#include "app/backup/backup.h"
#include "app/config/config.h"
#include "journal/recovery.h"
#include "ledger/ledger_view.h"
#include "ledger/verify/verify.h"

namespace holdfast::app {

struct Verified {
    ledger::VerifyReport ledger;
    journal::Finding journal = journal::Finding::missing;
    std::string journal_note;
    size_t journal_records = 0;
    bool has_journal = true;         ///< a copy of the store alone has none, and needs none
    std::optional<Manifest> backup;  ///< its content, as `holdfast backup` recorded it

    [[nodiscard]] bool is_sound() const {
        return ledger.problems.empty() && (!has_journal || journal == journal::Finding::intact);
    }
};

/// Of a node or a backup. Errors: also errc::backup_locked, backup_incremental, backup_unfinished.
Result<Config> read_settings_of_data(const std::filesystem::path& file);

/// Errors: the folder cannot be read, which is not the same as damage; errc::backup_unfinished for
/// a backup. The folder is locked meanwhile, and nothing in it is changed.
Result<Verified> verify_data(const Config& config);

std::string_view to_string(journal::Finding finding);

}  // namespace holdfast::app
