// The verbs of `holdfast recover` that work with a plan in a file.
#pragma once

#include "app/commands/commands.h"

namespace holdfast::app {

/// Adds `plan` and `apply`, which the help does not list.
void add_recovery_file_verbs(CLI::App& command, Run& chosen);
/// Gives the verb the options and the action of `plan`, for `holdfast proposals new recovery`.
void add_recovery_plan(CLI::App& verb, Run& chosen);
Result<ExitCode> approve_recovery_file(const std::string& file, const std::string& key);

}  // namespace holdfast::app
