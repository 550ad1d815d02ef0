// holdfast contract, as the functions of commands.h.
#pragma once

#include "app/commands/commands.h"

namespace holdfast::app {

void add_contract_command(CLI::App& app, Run& chosen);

}  // namespace holdfast::app
