// holdfast sim --drill: simulates the loss and recovery of a quorum (sim/run/drill.h), once for
// each seed.
#pragma once

#include <cstdint>
#include <string>

#include "app/client/exit_code.h"

namespace holdfast::app {

struct DrillOptions {
    std::string engine;
    uint64_t seed = 1, seeds = 1;
    size_t jobs = 1;
};
/// For a broken rule, prints the command that repeats the run.
ExitCode run_drills(const DrillOptions& options);

}  // namespace holdfast::app
