// No exception leaves it.
#include "app/cli/program.h"

#include <csignal>
#include <exception>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "app/cli/help_text.h"
#include "app/cli/repeated_options.h"
#include "app/cli/suggestion.h"
#include "app/client/version.h"

namespace holdfast::app {
namespace {

ExitCode parse_and_run(const Program& program, int argc, char** argv) {
    CLI::App app(program.summary, program.name);
    app.formatter(help_formatter());
    app.set_version_flag("--version", version_line);
    program.declare(app);
    take_one_value_each(app);
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        const bool is_wrong = error.get_exit_code() != 0;  // otherwise --help or --version
        const std::string found = is_wrong ? unknown_argument(app, argc, argv) : "";
        if (found.empty()) app.exit(error);
        fmt::print(stderr, "{}", found);
        return is_wrong ? ExitCode::usage : ExitCode::ok;
    }
    return program.run(app);
}

}  // namespace

int run_program(const Program& program, int argc, char** argv) {
    // If a peer or client disconnects, the write to it must fail, and not end the process.
    std::signal(SIGPIPE, SIG_IGN);
    try {
        return static_cast<int>(parse_and_run(program, argc, argv));
    } catch (const std::exception& error) {
        fmt::print(stderr, "holdfast: {}\n", error.what());
        return static_cast<int>(ExitCode::failed);
    }
}

}  // namespace holdfast::app
