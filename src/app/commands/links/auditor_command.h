// holdfast private auditor: reading a private ledger without a seat on the shared one.
#pragma once

#include "app/commands/verbs.h"

namespace holdfast::app {

/// `parent` is the command `private`.
void add_auditor_command(CLI::App& parent, Run& chosen);

}  // namespace holdfast::app
