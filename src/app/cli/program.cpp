// No exception leaves it.
#include "app/cli/program.h"

#include <csignal>
#include <exception>
#include <sstream>

#include <CLI/CLI.hpp>

#include "app/cli/help_text.h"
#include "app/cli/repeated_options.h"
#include "app/cli/suggestion.h"
#include "app/client/version.h"
#include "app/config/print.h"

namespace holdfast::app {
namespace {

ExitCode refuse_command_line(const CLI::App& app, const CLI::ParseError& error, int argc,
                             char** argv) {
    if (const std::string found = unknown_argument(app, argc, argv); !found.empty())
        print_text(stderr, found);
    else
        print_err("{}\nRun with --help for more information.\n", error_line(error.what()));
    return ExitCode::usage;
}

ExitCode parse_and_run(const Program& program, int argc, char** argv) {
    CLI::App app(program.summary, program.name);
    app.formatter(help_formatter());
    app.set_version_flag("--version", version_line);
    program.declare(app);
    take_one_value_each(app);
    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        if (error.get_exit_code() != 0) return refuse_command_line(app, error, argc, argv);
        std::ostringstream text;  // of --help or --version
        app.exit(error, text, text);
        print_text(stdout, text.str());
        return ExitCode::ok;
    }
    return program.run();
}

}  // namespace

int run_program(const Program& program, int argc, char** argv) {
    // If a peer or client disconnects, the write to it must fail, and not end the process.
    std::signal(SIGPIPE, SIG_IGN);
    try {
        return static_cast<int>(parse_and_run(program, argc, argv));
    } catch (const std::exception& error) {
        print_err("holdfast: {}\n", error_line(error.what()));
        return static_cast<int>(ExitCode::failed);
    }
}

}  // namespace holdfast::app
