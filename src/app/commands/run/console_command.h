// holdfast console: prints the link to a node's web console.
#pragma once

#include "app/commands/commands.h"

namespace holdfast::app {

void add_console_command(CLI::App& app, Run& chosen);

}  // namespace holdfast::app
