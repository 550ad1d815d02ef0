// The verbs of `holdfast private` that have files of their own. `parent` is that command.
#pragma once

#include "app/commands/verbs.h"

namespace holdfast::app {

/// `auditor` reads a private ledger without a seat on the shared one.
void add_auditor_command(CLI::App& parent, Run& chosen);
/// `erase` destroys a member's keys and data of one private ledger.
void add_erase_command(CLI::App& parent, Run& chosen);

}  // namespace holdfast::app
