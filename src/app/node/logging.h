// The log: one line for each event, on standard error or in a file, as text for people or as JSON
// for machines. No thread that logs waits for the output: above a limit, lines are dropped.
#pragma once

#include "app/config/config.h"
#include "base/log.h"

namespace holdfast::app {

/// `config` has been checked before. If the process fails, its last message goes to the log too.
/// Errors: storage::errc::cannot_write.
Result<Logger> start_logging(const Config& config);
/// For log rotation: the next line goes to a new file. If that cannot be created, the log stays in
/// the old one.
Status reopen_log();
/// For a process that ends. Waits a few seconds at most. If standard error is still not read then,
/// it leads nowhere from now on, so that a last message cannot keep the process alive.
void flush_logging();

}  // namespace holdfast::app
