// holdfast manual: prints the program's manual page, in the macros of man(7).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/client/exit_code.h"
#include "app/client/version.h"
#include "app/commands/help/command_help.h"
#include "app/commands/verbs.h"
#include "app/config/config.h"

namespace holdfast::app {
namespace {

/// Escapes macros and backslashes, and keeps dashes as characters that can be copied.
std::string escaped(std::string_view text) {
    std::string out;
    for (const char c : text) {
        const bool begins_line = out.empty() || out.back() == '\n';
        if (begins_line && (c == '.' || c == '\'')) out += "\\&";
        if (c == '\\')
            out += "\\e";
        else if (c == '-')
            out += "\\-";
        else
            out += c;
    }
    return out;
}

std::string bold(std::string_view text) {
    return "\\fB" + escaped(text) + "\\fR";
}

/// Keeps the line breaks.
std::string verbatim(std::string_view text) {
    return fmt::format(".nf\n{}\n.fi\n", escaped(text));
}

std::string option_entry(const OptionHelp& option) {
    std::string names;
    for (const std::string& name : option.names) {
        if (!names.empty()) names += ", ";
        names += option.is_positional() ? "\\fI" + escaped(name) + "\\fR" : bold(name);
    }
    if (!option.value.empty() && !option.is_positional())
        names += " \\fI" + escaped(option.value) + "\\fR";
    std::string description = escaped(option.description);
    if (!option.choices.empty())
        description += fmt::format(" (one of: {})",
                                   escaped(fmt::format("{}", fmt::join(option.choices, ", "))));
    if (!option.fallback.empty()) description += fmt::format(" [{}]", escaped(option.fallback));
    if (option.is_required) description += " (required)";
    return fmt::format(".TP\n{}\n{}\n", names, description);
}

std::string command_entry(const CommandHelp& command) {
    std::string page =
        fmt::format(".SS holdfast{}\n{}\n", escaped(command.path), escaped(command.description));
    for (const OptionHelp& option : command.options)
        if (option.names.front() != "--help") page += option_entry(option);
    if (!command.footer.empty()) page += ".PP\n" + verbatim(command.footer);
    return page;
}

/// Turns "Holdfast: a ledger." into "a ledger", since the name is next to it.
std::string_view purpose(std::string_view description) {
    if (const size_t colon = description.find(": "); colon != std::string_view::npos)
        description.remove_prefix(colon + 2);
    return description.ends_with('.') ? description.substr(0, description.size() - 1) : description;
}

}  // namespace

std::string manual_page(const ProgramHelp& program) {
    const CommandHelp& whole = program.front();
    std::string page = fmt::format(
        ".TH HOLDFAST 1 \"\" \"{}\" \"User Commands\"\n"
        ".SH NAME\nholdfast \\- {}\n"
        ".SH SYNOPSIS\n.B holdfast\n\\fICOMMAND\\fR [\\fIOPTION\\fR ...]\n"
        ".SH OPTIONS\n",
        version_line, escaped(purpose(whole.description)));
    for (const OptionHelp& option : whole.options) page += option_entry(option);
    if (!whole.footer.empty()) page += ".PP\n" + verbatim(whole.footer);

    page +=
        ".SH COMMANDS\n"
        "Each command also prints its options with \\fB\\-\\-help\\fR.\n";
    for (size_t i = 1; i < program.size(); ++i) page += command_entry(program[i]);

    page +=
        ".SH SETTINGS\n"
        "All settings of a node, with their defaults. They are in its config.toml.\n"
        ".PP\n";
    page += verbatim(config_to_toml(Config{}));

    page +=
        ".SH EXIT STATUS\n"
        "0 is success, and 64 a wrong command line. Each error has a name, an exit code and a "
        "repair:\n";
    for (const Advice& advice : all_advice())
        page += fmt::format(".TP\n{} ({})\n{}. Repair: {}.\n", bold(advice.name),
                            static_cast<int>(advice.exit), escaped(advice.meaning),
                            escaped(advice.repair));
    return page;
}

// holdfast manual and holdfast completion: the texts of the command line, for `man` and for shells.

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
