// holdfast rights and holdfast pass, as the functions of commands.h.
#pragma once

#include "app/commands/commands.h"

namespace holdfast::app {

void add_rights_command(CLI::App& app, Run& chosen);
void add_pass_command(CLI::App& app, Run& chosen);

}  // namespace holdfast::app
