// holdfast manual and holdfast completion: the texts of the command line, for `man` and for shells.
#include <fmt/format.h>

#include "app/commands/help/command_help.h"
#include "app/commands/verbs.h"

namespace holdfast::app {

void add_manual_command(CLI::App& app, Run& chosen) {
    CliCommand(app, "manual", "Print the manual page: holdfast manual | man -l -")
        .runs(chosen, [&app] {
            print_text(stdout, manual_page(help_of(app)));
            return ExitCode::ok;
        });
}

void add_completion_command(CLI::App& app, Run& chosen) {
    auto shell = std::make_shared<std::string>();
    const auto print_script = [&app](const std::string& name) {
        const auto script = name == "bash"  ? bash_completion
                            : name == "zsh" ? zsh_completion
                                            : fish_completion;
        print_text(stdout, script(help_of(app)));
        return ExitCode::ok;
    };
    CliCommand(app, "completion", "Print the completion script for a shell")
        .option("shell", *shell, "Shell that loads the script", opt::required,
                CLI::IsMember({"bash", "zsh", "fish"}))
        .runs(chosen, shell, print_script);
}

}  // namespace holdfast::app
