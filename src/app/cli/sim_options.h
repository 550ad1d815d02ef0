// The options of the simulator. Both programs have them: `holdfast` for its help, its manual and
// its completions, although only `holdfast-sim` can act on them.
#pragma once

#include <string>

#include "sim/options/options.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace holdfast::app {

inline constexpr const char* sim_summary = "Simulate clusters with faults, and check all rules";

struct SimArguments {
    sim::PlanOptions plan;
    double minutes = 1;
    uint64_t seeds = 1;
    uint64_t ledgers = 1;
    uint64_t private_ledgers = 0;
    size_t jobs = 0;  ///< 0: as many as the machine has cores
    size_t tries = 2'000;
    std::string report, record, scenario, save, steps;
    sim::EngineBounds engine_bounds;
    sim::PaymentBounds payment_bounds;
    bool seed_given = false, engine_given = false, nodes_given = false, bundles_given = false;
    bool states_max_given = false, is_exhaustive = false, no_disasters = false, recoveries = false;
    bool combinations = false, drill = false, minimize = false, keep_going = false, quiet = false,
         trace = false;
};

/// `options` must live until the command line is parsed.
void add_sim_options(CLI::App& command, SimArguments& options);

}  // namespace holdfast::app
