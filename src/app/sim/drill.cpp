// Each job is a process, because a failed CHECK ends its process.
#include "app/sim/drill.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/check.h"
#include "sim/run/drill.h"

namespace holdfast::app {
namespace {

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

}  // namespace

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

}  // namespace holdfast::app
