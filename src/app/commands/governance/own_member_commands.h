// holdfast member move, rekey, zone, away, back, capacity: changes that an operator makes to its
// own member.
#pragma once

#include "app/commands/commands.h"

namespace holdfast::app {

/// Adds the subcommands of `holdfast member`.
void add_own_member_commands(CLI::App& member, Run& chosen);

}  // namespace holdfast::app
