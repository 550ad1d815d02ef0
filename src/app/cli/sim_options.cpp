// A mode excludes options that were added before it, so the order matters.
#include "app/cli/sim_options.h"

#include <set>

#include <CLI/CLI.hpp>
#include <fmt/ranges.h>

namespace holdfast::app {
namespace {

std::function<void(std::string)> sets(bool& is_given) {
    return [&is_given](const std::string&) { is_given = true; };
}

/// `mode` excludes all other options that `command` has so far.
void allow_only(CLI::App& command, CLI::Option& mode, const std::set<std::string>& names) {
    const std::set<const CLI::Option*> always{&mode, command.get_help_ptr(),
                                              command.get_version_ptr()};
    for (CLI::Option* other : command.get_options())
        if (!always.contains(other) && !names.contains(other->get_name())) mode.excludes(other);
}

/// How the seeds are run, and what is written about them.
void add_campaign_options(CLI::App& command, SimArguments& options) {
    command
        .add_option("--jobs", options.jobs, "Number of parallel runs (default: one for each core)")
        ->check(CLI::Range(size_t{1}, size_t{256}));
    command.add_flag("--keep-going", options.keep_going, "Continue after a broken rule");
    command.add_flag("--minimize", options.minimize, "Reduce the first plan that breaks a rule");
    command.add_option("--tries", options.tries, "Maximum number of runs for --minimize")
        ->capture_default_str();
    command.add_option("--save", options.save, "Write the plan to this file, for --scenario");
    command.add_option("--scenario", options.scenario, "Run the plan in this file");
    command.add_option("--report", options.report, "Draw the run as an HTML page, in this file");
    command.add_option("--record", options.record,
                       "Write the run to this file, for the page \"Break it\" of holdfast local");
    command.add_flag("--trace", options.trace, "Print a hash of all events of each run");
    command.add_flag("--quiet", options.quiet, "Print no progress and no table");
}

void add_exhaustive_options(CLI::App& command, SimArguments& options) {
    sim::EngineBounds& bounds = options.engine_bounds;
    CLI::Option* exhaustive =
        command.add_flag("--exhaustive", options.is_exhaustive,
                         "Try every schedule up to a bound, instead of random ones");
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
    number("--views", bounds.views, "the highest term, round or view");
    number("--proposals", bounds.proposals, "number of payloads");
    flag("--crashes", bounds.has_crashes, "members crash and restart, any number of times");
    flag("--stores", bounds.has_stores, "blocks survive crashes, and members copy them");
    number("--slow-writes", bounds.slow_writes, "records that may wait while a member continues");
    flag("--single-votes", bounds.single_votes, "votes of bft also arrive one by one");
    number("--views-ahead", bounds.views_ahead, "how early a message of bft may arrive");
    flag("--safety-only", bounds.is_safety_only, "check fewer rules, and so reach larger bounds");
    number("--states-max", bounds.part_states_max, "stop at so many states of single members");
    const CLI::Option* states_max =
        command.get_option("--states-max")->each(sets(options.states_max_given));
    CLI::Option* ledgers = command.get_option("--ledgers");
    for (CLI::Option* other : command.get_options())
        if (other->get_needs().contains(exhaustive) && other != states_max)
            ledgers->excludes(other);
    command
        .add_option("--bundles", options.payment_bounds.bundles,
                    "With --exhaustive and --ledgers: number of bundles of payments")
        ->check(CLI::Range(size_t{1}, sim::payments::bundles_max))
        ->each(sets(options.bundles_given))
        ->capture_default_str()
        ->needs(exhaustive, ledgers);
}

void add_modes(CLI::App& command, SimArguments& options) {
    CLI::Option* steps = command.add_option(
        "--steps", options.steps,
        "With bft or --ledgers: write each run into this folder, as steps of the specification");
    for (const char* other : {"--drill", "--private", "--minimize"})
        steps->excludes(command.get_option(other));
    add_exhaustive_options(command, options);
    CLI::Option* combinations = command.add_flag(
        "--combinations", options.combinations,
        "Simulate linked and private ledgers with features and disasters drawn together");
    CLI::Option* recoveries =
        command.add_flag("--recoveries", options.recoveries,
                         "Simulate disasters, and operators who run `holdfast recover` after each");
    // The seed decides everything, so no option about a plan applies.
    for (CLI::Option* mode : {combinations, recoveries})
        allow_only(command, *mode,
                   {"--seed", "--seeds", "--jobs", "--keep-going", "--trace", "--quiet"});
}

}  // namespace

void add_sim_options(CLI::App& command, SimArguments& options) {
    // The last value of a repeated option counts, so that scripts can append options.
    command.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
    command
        .add_option("--engine", options.plan.engine, "How the nodes agree: raft, paxos, bft or pow")
        ->each(sets(options.engine_given))
        ->capture_default_str();
    command.add_option("--nodes", options.plan.nodes, "Number of members at the start")
        ->each(sets(options.nodes_given))
        ->capture_default_str();
    CLI::Option* ledgers =
        command
            .add_option("--ledgers", options.ledgers,
                        "Number of ledgers that pay each other, each with another engine and size")
            ->check(CLI::Range(uint64_t{1}, sim::linked_ledgers_max))
            ->capture_default_str();
    CLI::Option* private_ledgers =
        command
            .add_option("--private", options.private_ledgers,
                        "Number of private ledgers that some members keep on the simulated one")
            ->check(CLI::Range(uint64_t{0}, sim::private_ledgers_max))
            ->capture_default_str();
    command.add_option(
        "--byzantine,--liars", options.plan.byzantine,
        "With bft: number of dishonest members (default: random, less than a third)");
    command.add_option("--policy", options.plan.policy,
                       "With bft: how members are chosen: poa, pos or dpos (default: random)");
    command.add_option("--weight-max", options.plan.weight_max,
                       "With bft: highest weight of a member (default: random)");
    command.add_option("--seed", options.plan.seed, "First seed. Each seed gives another run")
        ->each(sets(options.seed_given))
        ->capture_default_str();
    command.add_option("--seeds", options.seeds, "Number of seeds")
        ->check(CLI::Range(uint64_t{1}, uint64_t{1'000'000'000}))
        ->capture_default_str();
    command
        .add_option("--faults", options.plan.profile,
                    fmt::format("Kind of faults: {}", fmt::join(sim::profiles, ", ")))
        ->capture_default_str();
    command.add_option("--minutes", options.minutes, "Simulated minutes with faults in each run")
        ->check(CLI::Range(0.001, 1440.0))
        ->capture_default_str();
    command.add_option("--load", options.plan.load_per_second, "Calls of clients per second")
        ->capture_default_str();
    command.add_flag("--drill", options.drill,
                     "Simulate another situation: a quorum is lost permanently, and the operators "
                     "recover the ledger");
    add_campaign_options(command, options);
    for (const char* other : {"--ledgers", "--drill", "--scenario"})
        private_ledgers->excludes(command.get_option(other));
    // These options are for a single ledger.
    for (const char* other : {"--engine", "--nodes", "--drill", "--minimize", "--save",
                              "--scenario", "--report", "--record"})
        ledgers->excludes(command.get_option(other));
    command.get_option("--record")->excludes(command.get_option("--drill"));
    command
        .add_flag("--no-disasters", options.no_disasters,
                  "With --ledgers: draw only runs in which no ledger is lost as a whole")
        ->needs(ledgers);
    add_modes(command, options);
    command.footer(
        "Exit codes: 0 all rules held, 1 a node crashed, 2 a safety rule was broken, 3 no "
        "progress, 64 nothing was simulated.");
}

}  // namespace holdfast::app
