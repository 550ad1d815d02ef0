// holdfast sim --steps: writes each run into a folder, as steps of a specification.
#pragma once

#include "sim/campaign/isolated.h"

namespace holdfast::app {

/// Creates the folder, unless its name is empty. Errors: sim.no_specification, sim.cannot_save.
Status prepare_steps(const std::string& folder, std::string_view engine, bool is_linked);

/// `run` itself if the folder's name is empty. `command` gives the command that repeats a seed.
sim::Runner with_steps(sim::Runner run, const std::string& folder, bool is_linked,
                       std::function<std::string(uint64_t)> command);

}  // namespace holdfast::app
