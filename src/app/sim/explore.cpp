// Runs an exploration, and prints its result.
#include "app/sim/explore.h"

#include <chrono>
#include <cstdlib>

#include <fmt/format.h>

#include "app/client/version.h"
#include "sim/explore/explore.h"
#include "sim/payments/explore_payments.h"

namespace holdfast::app {
namespace {

using ExploreClock = std::chrono::steady_clock;

constexpr auto explored_report_every = std::chrono::seconds(30);
constexpr uint64_t explored_bft_members = 4;

ExitCode print_exploration(const sim::Exploration& result, ExploreClock::time_point started) {
    using Kind = sim::Counterexample::Kind;
    const std::chrono::duration<double> took = ExploreClock::now() - started;
    fmt::print("states: {}\nstates of single parts: {}\nsteps executed: {}\nseconds: {:.1f}\n",
               result.states, result.part_states, result.steps, took.count());
    if (const auto& broken = result.violation) {
        fmt::print("violated: {}: {}\nversion: {}\nschedule:\n", broken->rule, broken->what,
                   version_line);
        for (size_t i = 0; i < broken->schedule.size(); ++i)
            fmt::print("{:4}. {}\n", i + 1, broken->schedule[i]);
        if (broken->kind == Kind::check) return ExitCode::node_crashed;
        return broken->kind == Kind::safety ? ExitCode::rule_broken : ExitCode::no_progress;
    }
    if (result.incomplete.empty()) {
        fmt::print("No schedule within these bounds breaks a rule.\n");
        return ExitCode::ok;
    }
    fmt::print("no verdict: {}. Choose smaller bounds, or raise --states-max\n", result.incomplete);
    return ExitCode::failed;
}

ExitCode explore_members(const sim::EngineBounds& bounds, bool is_quiet) {
    const auto started = ExploreClock::now();
    auto reported = started;
    const auto result = sim::explore_engine(bounds, [&](const sim::Exploration& so_far) {
        if (is_quiet || ExploreClock::now() - reported < explored_report_every) return;
        reported = ExploreClock::now();
        fmt::print(stderr, "holdfast: {} states so far, and {} of single members\n", so_far.states,
                   so_far.part_states);
    });
    if (result) return print_exploration(*result, started);
    fmt::print(stderr, "holdfast: {}\n", describe(result.error()));
    return ExitCode::usage;
}

ExitCode explore_ledgers(const sim::PaymentBounds& bounds, bool is_quiet) {
    using sim::payments::ledgers_max, sim::payments::ledgers_min;
    if (bounds.ledgers < ledgers_min || bounds.ledgers > ledgers_max) {
        fmt::print(stderr, "holdfast: --ledgers {}: payments are explored on {} to {} ledgers\n",
                   bounds.ledgers, ledgers_min, ledgers_max);
        return ExitCode::usage;
    }
    const auto started = ExploreClock::now();
    const auto on_scenario = [&](const sim::payments::Scenario& one, const sim::Exploration& done) {
        if (!is_quiet) fmt::print("{:9} in: {}\n", done.states, one.name);
        static_cast<void>(std::fflush(stdout));
    };
    const auto on_failed_check = [&](const sim::Exploration& last) {
        const ExitCode code = print_exploration(last, started);
        static_cast<void>(std::fflush(stdout));
        std::_Exit(static_cast<int>(code));
    };
    return print_exploration(sim::explore_payments(bounds, {on_scenario, on_failed_check}),
                             started);
}

}  // namespace

ExitCode explore(SimArguments options) {
    if (options.ledgers > 1 || options.bundles_given) {
        options.payment_bounds.ledgers = options.ledgers;
        if (options.states_max_given)
            options.payment_bounds.states_max = options.engine_bounds.part_states_max;
        return explore_ledgers(options.payment_bounds, options.quiet);
    }
    const bool is_default = !options.nodes_given && options.plan.engine == "bft";
    options.engine_bounds.engine = options.plan.engine;
    options.engine_bounds.members = is_default ? explored_bft_members : options.plan.nodes;
    return explore_members(options.engine_bounds, options.quiet);
}

}  // namespace holdfast::app
