// The texts of the command line as plain values. The manual and the shell completions are made from
// them, so they include every command.
#pragma once

#include <string>
#include <vector>

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace holdfast::app {

struct OptionHelp {
    std::vector<std::string> names;    ///< "--out", "-h"; or of a positional argument: "file"
    std::string value;                 ///< the type of its value; empty: it takes none
    std::vector<std::string> choices;  ///< allowed values; empty: any
    std::string description;
    std::string fallback;  ///< the default; empty: not shown
    bool is_required = false;

    [[nodiscard]] bool is_positional() const { return !names.front().starts_with('-'); }
};

struct CommandHelp {
    std::string path;  ///< " member add"; empty: the program itself
    std::string description, footer;
    std::vector<OptionHelp> options;
    std::vector<std::string> below;  ///< names of the subcommands

    /// The path of a subcommand or option.
    [[nodiscard]] std::string path_of(const std::string& name) const { return path + " " + name; }
};

/// The program first, and each command before its subcommands.
using ProgramHelp = std::vector<CommandHelp>;
ProgramHelp help_of(const CLI::App& program);

/// The page for `man`, with all commands, settings and errors.
std::string manual_page(const ProgramHelp& program);

/// Scripts that shells load to complete commands and options.
std::string bash_completion(const ProgramHelp& program);
std::string zsh_completion(const ProgramHelp& program);
std::string fish_completion(const ProgramHelp& program);

}  // namespace holdfast::app
