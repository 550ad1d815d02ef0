// Completion scripts for shells. All three work in the same way: they follow the words that name
// commands, and complete a value if the option before the cursor takes one.
#include <algorithm>
#include <functional>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/commands/help/command_help.h"

namespace holdfast::app {
namespace {

using Strings = std::vector<std::string>;

/// Puts the text into single quotes. `escape` replaces each single quote in it.
std::string quoted(std::string_view text, std::string_view escape) {
    std::string out = "'";
    for (const char c : text) {
        if (c == '\'')
            out += escape;
        else
            out += c;
    }
    return out + "'";
}

/// The paths of all commands, as a pattern for the shell's `case`.
std::string paths(const ProgramHelp& program, std::string_view between) {
    Strings all;
    for (size_t i = 1; i < program.size(); ++i) all.push_back(quoted(program[i].path, ""));
    return fmt::format("{}", fmt::join(all, between));
}

/// Calls `take` for every option with a value, with the path of its command and its name.
void each_valued(const ProgramHelp& program,
                 const std::function<void(const std::string& at, const OptionHelp& option)>& take) {
    for (const CommandHelp& command : program)
        for (const OptionHelp& option : command.options)
            if (!option.value.empty() && !option.is_positional())
                for (const std::string& name : option.names) take(command.path_of(name), option);
}

/// The branches of `case "$at $previous"` in bash and zsh. `choose` completes a value from a list,
/// `free` any other value.
std::string value_branches(const ProgramHelp& program, std::string_view choose,
                           std::string_view free) {
    std::string branches;
    Strings others;
    each_valued(program, [&](const std::string& at, const OptionHelp& option) {
        if (option.choices.empty())
            others.push_back(quoted(at, ""));
        else
            branches +=
                fmt::format("        ({}) {} ;;\n", quoted(at, ""),
                            fmt::format(fmt::runtime(choose), fmt::join(option.choices, " ")));
    });
    if (!others.empty())
        branches += fmt::format("        ({}) {} ;;\n", fmt::join(others, "|"), free);
    return branches;
}

const std::string& description_at(const ProgramHelp& program, const std::string& path) {
    return std::ranges::find(program, path, &CommandHelp::path)->description;
}

/// Words that can follow a command: its subcommands, and the allowed values of its arguments.
Strings arguments_of(const CommandHelp& command) {
    Strings candidates = command.below;
    for (const OptionHelp& option : command.options)
        if (option.is_positional())
            candidates.insert(candidates.end(), option.choices.begin(), option.choices.end());
    return candidates;
}

/// The names and the value of an option, as arguments of fish's `complete`.
std::string fish_option(const OptionHelp& option) {
    std::string what;
    for (const std::string& name : option.names)
        what +=
            name.starts_with("--") ? "-l " + name.substr(2) + " " : "-s " + name.substr(1) + " ";
    if (option.value.empty()) return what;
    if (option.choices.empty()) return what + "-rF";
    return what + fmt::format("-xa '{}'", fmt::join(option.choices, " "));
}

}  // namespace

std::string bash_completion(const ProgramHelp& program) {
    std::string branches;
    for (const CommandHelp& command : program) {
        Strings candidates = arguments_of(command);
        for (const OptionHelp& option : command.options)
            if (!option.is_positional())
                candidates.insert(candidates.end(), option.names.begin(), option.names.end());
        branches += fmt::format("        ({}) words='{}' ;;\n", quoted(command.path, ""),
                                fmt::join(candidates, " "));
    }
    return fmt::format(R"(# bash completion for holdfast, as `holdfast completion bash` prints it
_holdfast() {{
    local at= word words= previous=${{COMP_WORDS[COMP_CWORD-1]}}
    for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
        case "$at $word" in
        ({}) at+=" $word" ;;
        esac
    done
    case "$at" in
{}    esac
    case "$at $previous" in
{}    esac
    COMPREPLY=($(compgen -W "$words" -- "${{COMP_WORDS[COMP_CWORD]}}"))
}}
complete -o default -F _holdfast holdfast
)",
                       paths(program, "|"), branches,
                       value_branches(program, "words='{}'", "words="));
}

std::string zsh_completion(const ProgramHelp& program) {
    const auto item = [](const std::string& name, std::string_view description) {
        return " " + quoted(fmt::format("{}:{}", name, description), R"('\'')");
    };
    std::string branches;
    for (const CommandHelp& command : program) {
        std::string commands, options;
        for (const std::string& name : command.below)
            commands += item(name, description_at(program, command.path_of(name)));
        for (const OptionHelp& option : command.options)
            for (const std::string& name : option.is_positional() ? option.choices : option.names)
                (option.is_positional() ? commands : options) += item(name, option.description);
        branches += fmt::format("        ({}) commands=({} ) options=({} ) ;;\n",
                                quoted(command.path, ""), commands, options);
    }
    return fmt::format(
        R"(#compdef holdfast
# zsh completion for holdfast, as `holdfast completion zsh` prints it
_holdfast() {{
    local at= word previous=${{words[CURRENT-1]}}
    local -a commands options choices
    for word in "${{(@)words[2,CURRENT-1]}}"; do
        case "$at $word" in
        ({}) at+=" $word" ;;
        esac
    done
    case "$at $previous" in
{}    esac
    case "$at" in
{}    esac
    _describe -t commands command commands
    _describe -o -t options option options
    (( $#commands )) || _files
}}
if [[ $funcstack[1] == _holdfast ]]; then _holdfast "$@"; else compdef _holdfast holdfast; fi
)",
        paths(program, "|"),
        value_branches(program, "choices=({}); _describe value choices; return", "_files; return"),
        branches);
}

std::string fish_completion(const ProgramHelp& program) {
    std::string lines;
    const auto complete = [&](const CommandHelp& command, std::string_view what,
                              std::string_view description) {
        lines += fmt::format("complete -c holdfast -n \"__holdfast_at '{}'\" {} -d {}\n",
                             command.path, what, quoted(description, "\\'"));
    };
    for (const CommandHelp& command : program) {
        if (!command.below.empty()) complete(command, "-f", "");
        for (const std::string& name : command.below)
            complete(command, "-a " + name, description_at(program, command.path_of(name)));
        for (const OptionHelp& option : command.options) {
            if (option.is_positional()) {
                for (const std::string& choice : option.choices)
                    complete(command, "-fa " + choice, option.description);
                continue;
            }
            complete(command, fish_option(option), option.description);
        }
    }
    return fmt::format(R"(# fish completion for holdfast, as `holdfast completion fish` prints it
function __holdfast_at
    set -l at ''
    set -l words (commandline -opc)
    for word in $words[2..]
        switch "$at $word"
            case {}
                set at "$at $word"
        end
    end
    test "$at" = "$argv[1]"
end
{})",
                       paths(program, " "), lines);
}

}  // namespace holdfast::app
