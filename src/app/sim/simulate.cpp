// holdfast sim: simulates many clusters with faults. If a rule is broken, prints the rule and the
// command that repeats the run. Can minimize, save and draw that run.
#include "app/sim/simulate.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <string>
#include <system_error>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/wait.h>
#include <unistd.h>

#include "app/client/version.h"
#include "base/check.h"
#include "base/sometimes.h"
#include "chain/genesis/genesis.h"
#include "sim/campaign/campaign.h"
#include "sim/campaign/isolated.h"
#include "sim/campaign/minimize.h"
#include "sim/combined/aspects.h"
#include "sim/combined/combined_run.h"
#include "sim/explore/explore.h"
#include "sim/payments/explore_payments.h"
#include "sim/plan/draw.h"
#include "sim/plan/linked_plans.h"
#include "sim/plan/private_plans.h"
#include "sim/private/private_run.h"
#include "sim/recover/recovery_run.h"
#include "sim/report/record.h"
#include "sim/report/report.h"
#include "sim/run/disasters.h"
#include "sim/run/drill.h"
#include "sim/steps/steps.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc scenario_unreadable{"sim.scenario_unreadable"};
inline constexpr Errc no_specification{"sim.no_specification"};
inline constexpr Errc cannot_save{"sim.cannot_save"};
}  // namespace errc

namespace {

/// Leaves out the rows that such a run does not count.
std::vector<sim::TallyRow> rows_of_scripted_runs(const sim::Tally& tally) {
    std::vector<sim::TallyRow> rows = sim::rows(tally, {});
    const std::set<std::string> not_counted{"transfers in doubt", "reads answered",
                                            "excused from progress"};
    std::erase_if(rows, [&](const sim::TallyRow& row) {
        return row.name.starts_with("marks") || not_counted.contains(row.name);
    });
    return rows;
}

std::string list_or_none(const std::vector<std::string>& names) {
    return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

/// holdfast sim --combinations: features and events that are drawn together (sim/combined).
/// The usual table, and that of the pairs.
void print_combinations(const sim::Tally& tally) {
    sim::Tally rest = tally;
    std::string counts = "| situation | times |\n|---|--:|\n";
    std::vector<std::string> missed;
    for (const std::string_view name : sim::situations) {
        const auto count = rest.faults.extract(std::string(name));
        counts += fmt::format("| {} | {} |\n", name, count ? count.mapped() : 0);
        if (!count) missed.emplace_back(name);
    }
    std::vector<sim::TallyRow> rows = rows_of_scripted_runs(rest);
    rows.push_back({"pairs never reached", list_or_none(sim::missed_pairs(tally.coverage))});
    rows.push_back({"situations missed", list_or_none(missed)});
    fmt::print(
        "{}\nSeeds that reached each pair:\n\n{}\nProposals, observers, auditors and tokens:\n\n{}",
        sim::table(rows), sim::table_of_pairs(tally.coverage), counts);
}

/// holdfast sim --recoveries: the usual table. Its faults are the situations that were reached.
void print_recoveries(const sim::Tally& tally) {
    fmt::print("{}", sim::table(rows_of_scripted_runs(tally)));
}

// holdfast sim --drill: simulates the loss and recovery of a quorum (sim/run/drill.h), once for
// each seed.

struct DrillOptions {
    std::string engine;
    uint64_t seed = 1, seeds = 1;
    size_t jobs = 1;
};

// Each job is a process, because a failed CHECK ends its process.

/// Uses the same format as other runs of `holdfast sim`.
void print_violation(const std::string& engine, uint64_t seed, std::string_view what) {
    fmt::print("violated: {}\nseed: {}\nreproduce: holdfast sim --drill --engine {} --seed {}\n",
               what, seed, engine, seed);
    std::fflush(stdout);
}

/// The run of this process, for the message of a failed CHECK.
std::string drilled_engine;
uint64_t drilled_seed = 0;

/// True if every rule held.
bool run_share(const DrillOptions& options, size_t job) {
    drilled_engine = options.engine;
    set_fatal_handler([](std::string_view message) {
        print_violation(drilled_engine, drilled_seed, fmt::format("CHECK {}", message));
    });
    bool held = true;
    sim::DrillOutcome all;
    uint64_t boots = 0;
    for (uint64_t i = job; i < options.seeds; i += options.jobs) {
        const uint64_t seed = drilled_seed = options.seed + i;
        const sim::DrillOutcome one = sim::run_drill(options.engine, seed);
        ++boots;
        all.blocks += one.blocks;
        all.tail += one.tail;
        all.diverged += one.diverged;
        if (one.violation.empty()) continue;
        held = false;
        print_violation(options.engine, seed, "lost-quorum: " + one.violation);
        fmt::print("life: {}\n", one.story);
    }
    fmt::print(
        "{} runs, {} blocks, {} payloads that only journals had, {} nodes with certified blocks of "
        "their own\n",
        boots, all.blocks, all.tail, all.diverged);
    std::fflush(stdout);
    return held;
}

/// For a broken rule, prints the command that repeats the run.
ExitCode run_drills(const DrillOptions& options) {
    const size_t jobs = std::min<size_t>(options.jobs, options.seeds);
    std::vector<pid_t> children;
    for (size_t job = 0; job < jobs; ++job) {
        const pid_t child = ::fork();
        if (child == 0)
            std::_Exit(run_share({options.engine, options.seed, options.seeds, jobs}, job) ? 0 : 2);
        if (child > 0) children.push_back(child);
    }
    bool held = children.size() == jobs, crashed = false;
    for (const pid_t child : children) {
        int status = 0;
        ::waitpid(child, &status, 0);
        crashed |= !WIFEXITED(status);
        held &= WIFEXITED(status) && WEXITSTATUS(status) == 0;
    }
    if (crashed) return ExitCode::node_crashed;
    return held ? ExitCode::ok : ExitCode::rule_broken;
}

// Runs an exploration, and prints its result.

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

/// holdfast sim --exhaustive: tries every schedule up to a bound, instead of random ones.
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

// holdfast sim --steps: writes each run into a folder, as steps of a specification.

// Each seed has a file of its own, which the child process that runs the seed writes.

/// Creates the folder, unless its name is empty. Errors: sim.no_specification, sim.cannot_save.
Status prepare_steps(const std::string& folder, std::string_view engine, bool is_linked) {
    if (folder.empty()) return {};
    if (!is_linked && engine != "bft")
        return fail(errc::no_specification,
                    fmt::format("--steps: the engine {} has no specification; add --engine bft or "
                                "--ledgers 3",
                                engine));
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    if (!error && ::access(folder.c_str(), W_OK | X_OK) != 0)
        error.assign(errno, std::generic_category());
    if (error) return fail(errc::cannot_save, folder + ": " + error.message());
    return {};
}

/// `run` itself if the folder's name is empty. `command` gives the command that repeats a seed.
sim::Runner with_steps(sim::Runner run, const std::string& folder, bool is_linked,
                       std::function<std::string(uint64_t)> command) {
    if (folder.empty()) return run;
    const auto save = [folder](uint64_t seed, const std::string& text) {
        const std::string path = fmt::format("{}/{}.steps", folder, seed);
        std::ofstream file(path, std::ios::binary | std::ios::trunc);
        file << text << std::flush;
        if (!file) throw std::system_error(errno, std::generic_category(), path);
    };
    return sim::writing_steps(
        std::move(run), {.is_linked = is_linked, .command = std::move(command), .save = save});
}

using Clock = std::chrono::steady_clock;

constexpr auto redraw_every = std::chrono::milliseconds(100);
constexpr auto log_every = std::chrono::minutes(5);

/// A line of a terminal that is updated. A log gets a new line now and then.
class ProgressLine {
  public:
    explicit ProgressLine(bool wanted) : shown_(wanted) {}
    ~ProgressLine() { clear(); }
    ProgressLine(const ProgressLine&) = delete;
    ProgressLine& operator=(const ProgressLine&) = delete;

    void print_line(const std::string& text) {
        const auto now = Clock::now();
        if (!shown_ || now - drawn_ < (is_terminal_ ? redraw_every : log_every)) return;
        drawn_ = now;
        if (!is_terminal_) return fmt::print(stderr, "{}\n", text);
        dirty_ = true;
        fmt::print(stderr, "\r\x1b[K{}", text);
        std::fflush(stderr);
    }
    void clear() {
        if (std::exchange(dirty_, false)) fmt::print(stderr, "\r\x1b[K");
    }

  private:
    bool shown_, dirty_ = false;
    bool is_terminal_ = ::isatty(STDERR_FILENO) == 1;
    Clock::time_point drawn_ = Clock::now();
};

std::string progress_text(const sim::Tally& tally, uint64_t seeds) {
    const auto ms = std::max<int64_t>(1, tally.took.count());
    const int64_t simulated_ms = tally.simulated.count() / 1000;
    return fmt::format("{} of {} seeds, {:.1f} simulated hours, {} times as fast as real time{}",
                       sim::grouped(tally.seeds), sim::grouped(seeds),
                       static_cast<double>(simulated_ms) / 3.6e6,
                       sim::grouped(static_cast<uint64_t>(simulated_ms / ms)),
                       tally.violated.empty() ? "" : ", VIOLATIONS");
}

Result<sim::Plan> read_scenario(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    const std::string text{std::istreambuf_iterator<char>(file), {}};
    if (!file) return fail(errc::scenario_unreadable, path);
    auto plan = sim::parse_plan(text);
    if (!plan) plan.error().detail = path + ": " + plan.error().detail;
    return plan;
}

Status write_file(const std::string& path, std::string_view text) {
    std::ofstream file(path, std::ios::binary | std::ios::trunc);
    file << text << std::flush;
    if (!file) return fail(errc::cannot_save, path);
    return {};
}

/// A run of several ledgers uses only the seed and the duration of the plan.
sim::Runner runner_of(const SimArguments& arguments) {
    if (arguments.combinations)
        return [](const sim::Plan& plan, const sim::RunOptions&) {
            return sim::run_combination(plan.seed);
        };
    if (arguments.recoveries)
        return [](const sim::Plan& plan, const sim::RunOptions&) {
            return sim::run_recoveries(plan.seed);
        };
    if (arguments.ledgers == 1) return sim::run_with_private_ledgers;
    return [options = arguments.plan, ledgers = arguments.ledgers,
            no_disasters = arguments.no_disasters](const sim::Plan& plan,
                                                   const sim::RunOptions& run) mutable {
        options.seed = plan.seed;
        options.duration = plan.duration;
        auto plans = sim::draw_linked_plans(options, ledgers);
        while (no_disasters && plans && sim::is_disaster_planned(*plans)) {
            options.seed = sim::mix(options.seed, ledgers);
            plans = sim::draw_linked_plans(options, ledgers);
        }
        CHECK(plans, "sim: what could be drawn for one ledger can be drawn for others");
        return sim::run_linked_with_private_ledgers(*plans, run);
    };
}

class Simulation {
  public:
    explicit Simulation(SimArguments options)
        : options_(std::move(options)),
          pool_({.run = with_steps(runner_of(options_), options_.steps, options_.ledgers > 1,
                                   [this](uint64_t seed) { return command(seed); }),
                 .jobs = options_.jobs}),
          progress_(!options_.quiet) {}

    Result<ExitCode> run() {
        TRY(find_plans());
        // Before the campaign, which may take hours.
        if (!options_.record.empty()) TRY(write_file(options_.record, ""));
        TRY(prepare_steps(options_.steps, scenario_ ? scenario_->engine : options_.plan.engine,
                          options_.ledgers > 1));
        announce_engine();
        auto result = sim::run_campaign(pool_, campaign());
        progress_.clear();
        if (!result) return std::unexpected(result.error());
        summary_ = std::move(*result);

        const bool held = summary_.violated.empty();
        shown_ = held ? *summary_.last : summary_.violated.front();
        plan_ = TRY(plan_of(shown_.seed));
        if (!held) print_violations();
        if (!held && options_.minimize) minimize_plan();
        TRY(save());
        if (held || options_.keep_going) print_table();
        TRY(draw());
        TRY(record());
        return exit_of(shown_.verdict);
    }

  private:
    /// `holdfast init` has another default engine.
    void announce_engine() const {
        if (scenario_ || options_.engine_given || options_.quiet || options_.ledgers > 1 ||
            options_.combinations || options_.recoveries)
            return;
        fmt::print(stderr,
                   "holdfast: simulating the default engine, {}. New ledgers use bft by default: "
                   "to simulate that, add --engine bft --nodes 4\n",
                   options_.plan.engine);
    }

    Status find_plans() {
        options_.plan.duration = Duration(static_cast<int64_t>(options_.minutes * 60e6));
        if (options_.scenario.empty()) return {};
        scenario_ = TRY(read_scenario(options_.scenario));
        if (!options_.seed_given) options_.plan.seed = scenario_->seed;
        return {};
    }

    [[nodiscard]] Result<sim::Plan> plan_of(uint64_t seed) const {
        // A scenario with another seed has the same faults, but other random events.
        if (scenario_) {
            sim::Plan plan = *scenario_;
            plan.seed = seed;
            return plan;
        }
        sim::PlanOptions options = options_.plan;
        options.seed = seed;
        options.may_move_in = options_.steps.empty();  // the specifications count from block 0
        if (options_.private_ledgers == 0) return sim::draw_plan(options);
        return sim::draw_shared_plan(options, options_.private_ledgers);
    }

    [[nodiscard]] sim::CampaignOptions campaign() {
        return {.plan = [this](uint64_t seed) { return plan_of(seed); },
                .first_seed = options_.plan.seed,
                .seeds = options_.seeds,
                .keep_going = options_.keep_going,
                .progress =
                    [this](const sim::Outcome& outcome, const sim::Tally& tally) {
                        if (options_.trace)
                            fmt::print("trace: {} {:016x}\n", outcome.seed, outcome.trace);
                        progress_.print_line(progress_text(tally, options_.seeds));
                    }};
    }

    [[nodiscard]] std::string command(uint64_t seed) const {
        if (options_.combinations)
            return fmt::format("holdfast sim --combinations --seed {}", seed);
        if (options_.recoveries) return fmt::format("holdfast sim --recoveries --seed {}", seed);
        if (!options_.scenario.empty()) {
            std::string text = "holdfast sim --scenario " + options_.scenario;
            if (seed != scenario_->seed) text += fmt::format(" --seed {}", seed);
            return text;
        }
        std::string text = options_.ledgers > 1
                               ? fmt::format("holdfast sim --ledgers {}", options_.ledgers)
                               : fmt::format("holdfast sim --engine {} --nodes {}",
                                             options_.plan.engine, options_.plan.nodes);
        text += fmt::format(" --seed {} --faults {} --minutes {} --load {}", seed,
                            options_.plan.profile, options_.minutes, options_.plan.load_per_second);
        if (options_.private_ledgers != 0)
            text += fmt::format(" --private {}", options_.private_ledgers);
        if (options_.no_disasters) text += " --no-disasters";
        if (!options_.plan.policy.empty()) text += " --policy " + options_.plan.policy;
        if (options_.plan.weight_max)
            text += fmt::format(" --weight-max {}", *options_.plan.weight_max);
        if (options_.plan.byzantine)
            text += fmt::format(" --byzantine {}", *options_.plan.byzantine);
        return text;
    }

    [[nodiscard]] std::string command_of_shown() const {
        if (minimized_.empty() || options_.save.empty()) return command(shown_.seed);
        return "holdfast sim --scenario " + options_.save;
    }

    void print_violations() {
        const sim::Violation& first = shown_.violations.front();
        fmt::print("violated: {}: {}\nseed: {}\nseeds: {}\n", first.checker, first.what,
                   shown_.seed, summary_.tally.seeds);
        for (size_t i = 1; i < shown_.violations.size(); ++i)
            fmt::print("with it: {}: {}\n", shown_.violations[i].checker,
                       shown_.violations[i].what);
        for (size_t i = 1; i < summary_.violated.size(); ++i) {
            const sim::Outcome& other = summary_.violated[i];
            fmt::print("also: seed {}: {}: {}\n", other.seed, other.violations.front().checker,
                       other.violations.front().what);
        }
        fmt::print("version: {}\nreproduce: {}\n", version_line, command(shown_.seed));
        std::fflush(stdout);
    }

    void minimize_plan() {
        if (sim::identity(shown_) == "determinism") {
            fmt::print(
                stderr,
                "holdfast: not minimized: a difference between two runs cannot be shown in one\n");
            return;
        }
        const size_t faults = plan_.faults.size(), operations = plan_.operations.size();
        const sim::MinimizeOptions options{
            .tries_max = options_.tries, .progress = [this](const sim::MinimizeProgress& it) {
                progress_.print_line(
                    fmt::format("minimizing: {} tries, {} faults and {} operations left", it.tries,
                                it.best.faults.size(), it.best.operations.size()));
            }};
        sim::Minimized small = sim::minimize(plan_, shown_, pool_, options);
        progress_.clear();
        plan_ = std::move(small.plan);
        shown_ = std::move(small.outcome);
        minimized_ =
            fmt::format("from {} faults and {} operations to {} and {}, in {} tries", faults,
                        operations, plan_.faults.size(), plan_.operations.size(), small.tries);
        fmt::print("minimized: {}\n", minimized_);
        for (const sim::Fault& fault : plan_.faults) fmt::print("  {}\n", describe(fault));
    }

    Status save() {
        const bool print = options_.save.empty() && !minimized_.empty();
        if (options_.save.empty() && !print) return {};
        std::string text = fmt::format("# {}, seed {}: {}\n", version_line, shown_.seed,
                                       to_string(shown_.verdict));
        if (!shown_.violations.empty()) {
            std::string what = shown_.violations.front().what;
            std::ranges::replace(what, '\n', ' ');
            text += fmt::format("# {}: {}\n", shown_.violations.front().checker, what);
        }
        text += sim::to_text(plan_);
        if (print) {
            fmt::print("scenario:\n{}", text);
            return {};
        }
        TRY(write_file(options_.save, text));
        fmt::print("saved: {}  (holdfast sim --scenario {})\n", options_.save, options_.save);
        return {};
    }

    void print_table() {
        if (options_.quiet) return;
        if (options_.combinations) return print_combinations(summary_.tally);
        if (options_.recoveries) return print_recoveries(summary_.tally);
        fmt::print("{}", sim::table(sim::rows(summary_.tally, points_to_pass())));
    }
    /// All coverage points except those of other engines.
    [[nodiscard]] std::vector<std::string> points_to_pass() const {
        std::vector<std::string> coverage = CoveragePoint::all();
        const std::string& ours = scenario_ ? scenario_->engine : options_.plan.engine;
        std::erase_if(coverage, [&](const std::string& point) {
            if (options_.ledgers > 1) return false;
            if (point.starts_with("links.")) return true;
            const auto engine = chain::engine_kind_from(point.substr(0, point.find('.')));
            if (!engine) return has_no_private_ledgers() && point.starts_with("group.");
            if (*engine == chain::EngineKind::hosted) return has_no_private_ledgers();
            return chain::to_string(*engine) != ours;
        });
        return coverage;
    }

    [[nodiscard]] bool has_no_private_ledgers() const {
        return (scenario_ ? scenario_->private_ledgers : options_.private_ledgers) == 0;
    }

    /// Repeats the run, and records its events for the report.
    Status draw() {
        if (options_.report.empty()) return {};
        sim::Finished finished = pool_.run_one({.plan = plan_, .record = true});
        sim::Report page{.plan = plan_,
                         .outcome = shown_,
                         .recorder = std::move(finished.recorder),
                         .campaign = {},
                         .version = version_line,
                         .command = command_of_shown(),
                         .minimized = minimized_};
        if (options_.seeds > 1) page.campaign = sim::rows(summary_.tally, points_to_pass());
        TRY(write_file(options_.report, sim::html(page)));
        fmt::print("report: {}\n", options_.report);
        return {};
    }

    /// Repeats the run for the page "Break it". The child that runs it writes the file.
    Status record() {
        const std::string& path = options_.record;
        if (path.empty()) return {};
        const auto save = [&path](const std::string& json) {
            if (!write_file(path, json)) throw std::system_error(errno, std::generic_category());
        };
        sim::Pool pool({.run = sim::recording(runner_of(options_),
                                              {.command = command_of_shown(), .save = save})});
        const sim::Outcome outcome = pool.run_one({.plan = plan_}).outcome;
        if (outcome.verdict == sim::Verdict::crash && outcome.violations.front().checker != "CHECK")
            return fail(errc::cannot_save, path + ": " + outcome.violations.front().what);
        fmt::print("recorded: {}\n", path);
        return {};
    }

    SimArguments options_;
    sim::Pool pool_;
    ProgressLine progress_;
    std::optional<sim::Plan> scenario_;
    sim::CampaignResult summary_;
    sim::Plan plan_;      ///< of the run that is shown
    sim::Outcome shown_;  ///< the first that broke a rule, or the last
    std::string minimized_;
};

}  // namespace

ExitCode exit_of(sim::Verdict verdict) {
    switch (verdict) {
        case sim::Verdict::held:
            return ExitCode::ok;
        case sim::Verdict::crash:
            return ExitCode::node_crashed;
        case sim::Verdict::safety:
            return ExitCode::rule_broken;
        case sim::Verdict::liveness:
            return ExitCode::no_progress;
    }
    return ExitCode::failed;
}

ExitCode simulate(SimArguments options) {
    if (options.is_exhaustive) return explore(std::move(options));
    if (options.jobs == 0)
        options.jobs = static_cast<size_t>(std::max(1L, ::sysconf(_SC_NPROCESSORS_ONLN)));
    if (options.drill)
        return run_drills({.engine = options.plan.engine,
                           .seed = options.plan.seed,
                           .seeds = options.seeds,
                           .jobs = options.jobs});
    const auto done = Simulation(std::move(options)).run();
    if (done) return *done;
    // If nothing could be simulated, the command line was wrong.
    fmt::print(stderr, "holdfast: {}\n", describe(done.error()));
    return ExitCode::usage;
}

}  // namespace holdfast::app
