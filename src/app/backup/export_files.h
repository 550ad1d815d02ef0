// The formats of an export: docs/reference/files.md.
#pragma once

#include "app/backup/new_file.h"
#include "app/backup/state_names.h"
#include "ledger/ledger.h"

namespace holdfast::app {

/// One line of history.jsonl. `source` has the block's signatures or work.
std::string history_line(const ledger::LedgerView& source, const ledger::Executed& executed);

/// Writes `state`, which is that after `last`, as a genesis of geth and Besu. Returns the number of
/// accounts. Errors: errc::export_needs_state if a name is unknown, and those of NewFile.
Result<uint64_t> write_foreign_genesis(const std::filesystem::path& file,
                                       const chain::Genesis& genesis, const chain::Block& last,
                                       const env::StateView& state, StateNames& names);

}  // namespace holdfast::app
