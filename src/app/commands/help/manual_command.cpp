// holdfast manual and holdfast completion: the texts of the command line, for `man` and for shells.
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "app/commands/commands.h"
#include "app/commands/help/command_help.h"
#include "app/config/print.h"

namespace holdfast::app {

void add_manual_command(CLI::App& app, Run& chosen) {
    CLI::App* command =
        app.add_subcommand("manual", "Print the manual page: holdfast manual | man -l -");
    command->callback([&app, &chosen] {
        chosen = [&app] {
            print_out("{}", manual_page(help_of(app)));
            return ExitCode::ok;
        };
    });
}

void add_completion_command(CLI::App& app, Run& chosen) {
    auto shell = std::make_shared<std::string>();
    CLI::App* command = app.add_subcommand("completion", "Print the completion script for a shell");
    command->add_option("shell", *shell, "Shell that loads the script")
        ->required()
        ->check(CLI::IsMember({"bash", "zsh", "fish"}));
    command->callback([shell, &app, &chosen] {
        chosen = [shell, &app] {
            const ProgramHelp program = help_of(app);
            print_out("{}", *shell == "bash"  ? bash_completion(program)
                            : *shell == "zsh" ? zsh_completion(program)
                                              : fish_completion(program));
            return ExitCode::ok;
        };
    });
}

}  // namespace holdfast::app
