// Adds a writer to each run, and saves its steps however the run ends.
#include "sim/steps/steps.h"

namespace holdfast::sim {

Runner writing_steps(Runner run, SpecTraceOptions options) {
    return [run = std::move(run), options = std::move(options)](const Plan& plan,
                                                                const RunOptions& given) {
        StepList steps(options.steps_max);
        const auto writer =
            options.is_linked ? make_bundles_writer(steps) : make_simplex_writer(steps);
        const auto save = [&] {
            const std::string heading = writer->heading();
            if (heading.empty()) return;
            options.save(plan.seed, fmt::format("// {}\n{}{}", options.command(plan.seed), heading,
                                                steps.text()));
        };
        RunOptions observed = given;
        observed.onlooker = [&](const RunView& stage) { return writer->observe(stage); };
        observed.last_outcome = [&](const Outcome& outcome) {
            save();
            if (given.last_outcome) given.last_outcome(outcome);
        };
        Outcome outcome = run(plan, observed);
        save();
        return outcome;
    };
}

}  // namespace holdfast::sim
