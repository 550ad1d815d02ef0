// The verbs of `holdfast member` about a member's operator, and about its name.
#pragma once

#include "app/commands/verbs.h"

namespace holdfast::app {

/// `operator` and `consent`.
void add_operator_commands(CLI::App& member, Run& chosen);
/// `name`.
void add_member_name_command(CLI::App& member, Run& chosen);

}  // namespace holdfast::app
