// holdfast sim --exhaustive: tries every schedule up to a bound, instead of random ones.
#pragma once

#include "app/cli/sim_options.h"
#include "app/client/exit_code.h"

namespace holdfast::app {

ExitCode explore(SimArguments options);

}  // namespace holdfast::app
