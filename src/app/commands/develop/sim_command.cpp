// holdfast sim: checks the options, and then becomes the program holdfast-sim. Only the one in the
// same folder counts: one on the PATH could be of another release.
#include <algorithm>
#include <filesystem>

#include <fmt/format.h>
#include <unistd.h>

#include "app/cli/sim_options.h"
#include "app/commands/verbs.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc sim_not_installed{"sim.not_installed"};
}  // namespace errc

namespace {

/// Returns only if it fails.
Result<ExitCode> become_simulator(std::span<char*> command_line) {
    std::error_code error;
    const auto own = std::filesystem::read_symlink("/proc/self/exe", error);
    if (error) return fail(errc::sim_not_installed, "/proc/self/exe: " + error.message());
    std::string program = own.parent_path() / "holdfast-sim";
    const auto command =
        std::find(command_line.begin() + 1, command_line.end(), std::string_view("sim"));
    std::vector<char*> passed{program.data()};
    passed.insert(passed.end(), command + 1, command_line.end());
    passed.push_back(nullptr);
    ::execv(program.c_str(), passed.data());
    error.assign(errno, std::generic_category());
    return fail(errc::sim_not_installed, fmt::format("{}: {}", program, error.message()));
}

}  // namespace

void add_sim_command(CLI::App& app, Run& chosen, std::span<char*> command_line) {
    const auto options = std::make_shared<SimArguments>();
    CliCommand(app, "sim", sim_summary)
        .with(add_sim_options, *options)
        .runs(chosen, options,
              [command_line](const SimArguments&) { return become_simulator(command_line); });
}

}  // namespace holdfast::app
