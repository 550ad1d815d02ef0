// `backup list` and `backup check` for the place of a continuous backup.
#pragma once

#include "app/backup/continuous_place.h"
#include "app/backup/restore_backup.h"
#include "app/client/exit_code.h"

namespace holdfast::app {

/// Each base, and how far its tail reaches.
Result<ExitCode> list_continuous(storage::Objects& place, const ContinuousBackup& backup,
                                 bool is_json);
/// Reads what a restore would read. It executes no block, and needs no identity.
Result<ExitCode> check_continuous(storage::Objects& place, const ContinuousBackup& backup,
                                  const BackupChoice& choice);

}  // namespace holdfast::app
