// holdfast private erase: destroys a member's keys and data of one private ledger.
#pragma once

#include "app/commands/verbs.h"

namespace holdfast::app {

/// `parent`: the command `private`.
void add_erase_command(CLI::App& parent, Run& chosen);

}  // namespace holdfast::app
