// holdfast-sim: the simulator, which `holdfast sim` starts. A node does not need it.
#include "app/cli/program.h"
#include "app/sim/simulate.h"

int main(int argc, char** argv) {
    using namespace holdfast::app;  // NOLINT(google-build-using-namespace)
    SimArguments options;
    return run_program({.name = "holdfast-sim",
                        .summary = sim_summary,
                        .declare = [&options](CLI::App& app) { add_sim_options(app, options); },
                        .run = [&options] { return simulate(options); }},
                       argc, argv);
}
