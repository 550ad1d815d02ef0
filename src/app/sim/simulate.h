// What the program holdfast-sim does with its command line.
#pragma once

#include "app/cli/sim_options.h"
#include "app/client/exit_code.h"
#include "sim/plan/outcome.h"

namespace holdfast::app {

ExitCode simulate(SimArguments options);
ExitCode exit_of(sim::Verdict verdict);

}  // namespace holdfast::app
