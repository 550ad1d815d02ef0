// The options of an exploration, and its result as text.
#include "app/commands/sim_explore.h"

#include <chrono>
#include <cstdlib>

#include <CLI/CLI.hpp>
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

/// The options before these are for engines.
std::shared_ptr<sim::PaymentBounds> add_payment_options(CLI::App& command,
                                                        CLI::Option* exhaustive) {
    auto bounds = std::make_shared<sim::PaymentBounds>();
    CLI::Option* ledgers = command.get_option("--ledgers");
    for (CLI::Option* other : command.get_options())
        if (other->get_needs().contains(exhaustive) && other->get_name() != "--states-max")
            ledgers->excludes(other);
    command
        .add_option("--bundles", bounds->bundles,
                    "With --exhaustive and --ledgers: number of bundles of payments")
        ->check(CLI::Range(size_t{1}, sim::payments::bundles_max))
        ->capture_default_str()
        ->needs(exhaustive, ledgers);
    return bounds;
}

}  // namespace

void allow_only(CLI::App& command, CLI::Option& mode, const std::set<std::string>& names) {
    for (CLI::Option* other : command.get_options())
        if (other != &mode && other != command.get_help_ptr() && !names.contains(other->get_name()))
            mode.excludes(other);
}

Explore add_exhaustive_options(CLI::App& command) {
    const auto bounds = std::make_shared<sim::EngineBounds>();
    CLI::Option* exhaustive =
        command.add_flag("--exhaustive")
            ->description("Try every schedule up to a bound, instead of random ones");
    allow_only(command, *exhaustive, {"--engine", "--nodes", "--ledgers", "--quiet"});
    const auto number = [&](const std::string& name, uint64_t& value, const std::string& help) {
        command.add_option(name, value, "With --exhaustive: " + help)
            ->capture_default_str()
            ->check(CLI::Range(int64_t{0}, int64_t{1'000'000'000}))
            ->needs(exhaustive);
    };
    const auto flag = [&](const std::string& name, bool& value, const std::string& help) {
        command.add_flag(name, value, "With --exhaustive: " + help)->needs(exhaustive);
    };
    number("--views", bounds->views, "the highest term, round or view");
    number("--proposals", bounds->proposals, "number of payloads");
    flag("--crashes", bounds->has_crashes, "members crash and restart, any number of times");
    flag("--stores", bounds->has_stores, "blocks survive crashes, and members copy them");
    number("--slow-writes", bounds->slow_writes, "records that may wait while a member continues");
    flag("--single-votes", bounds->single_votes, "votes of bft also arrive one by one");
    number("--views-ahead", bounds->views_ahead, "how early a message of bft may arrive");
    flag("--safety-only", bounds->is_safety_only, "check fewer rules, and so reach larger bounds");
    number("--states-max", bounds->part_states_max, "stop at so many states of single members");
    const CLI::Option* nodes = command.get_option("--nodes");
    const CLI::Option* states_max = command.get_option("--states-max");
    const auto payments = add_payment_options(command, exhaustive);
    const CLI::Option* bundles = command.get_option("--bundles");
    return [=](const ExploredCluster& cluster) -> std::optional<ExitCode> {
        if (exhaustive->count() == 0) return std::nullopt;
        if (cluster.ledgers > 1 || bundles->count() > 0) {
            payments->ledgers = cluster.ledgers;
            if (states_max->count() > 0) payments->states_max = bounds->part_states_max;
            return explore_ledgers(*payments, cluster.is_quiet);
        }
        bounds->engine = cluster.engine;
        const bool is_default = nodes->count() == 0 && cluster.engine == "bft";
        bounds->members = is_default ? explored_bft_members : cluster.nodes;
        return explore_members(*bounds, cluster.is_quiet);
    };
}

}  // namespace holdfast::app
