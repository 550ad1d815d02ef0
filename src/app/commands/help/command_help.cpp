// Reads the tree of commands. Omits what CLI11 hides from its own help.
#include "app/commands/help/command_help.h"

#include <algorithm>

#include <CLI/CLI.hpp>

#include "app/cli/help_text.h"

namespace holdfast::app {
namespace {

/// Parses "TEXT:{on,off}", the notation of CLI11 for a list of allowed values.
std::vector<std::string> choices_in(const std::string& type) {
    const size_t begin = type.find('{'), end = type.rfind('}');
    if (begin == std::string::npos || end == std::string::npos || end < begin) return {};
    return CLI::detail::split(type.substr(begin + 1, end - begin - 1), ',');
}

OptionHelp help_of(const CLI::Option& option) {
    const std::string type = option.get_type_name();
    OptionHelp help{.names = shown_names(option),
                    .value = {},
                    .choices = choices_in(type),
                    .description = option.get_description(),
                    .fallback = option.get_default_str(),
                    .is_required = option.get_required()};
    for (const std::string& name : option.get_snames()) help.names.push_back("-" + name);
    if (help.names.empty()) help.names.push_back(option.get_name());
    if (option.get_items_expected_max() != 0) {
        help.value = type.substr(0, type.find(':'));
        if (help.value.empty()) help.value = "VALUE";
    }
    return help;
}

struct Found {
    const CLI::App* app;
    CommandHelp help;
};

/// Collects the command's options and subcommands. A command without a name is a group of its
/// parent's options.
std::vector<Found> look_into(Found& command) {
    std::vector<Found> below;
    std::vector<const CLI::App*> parts{command.app};
    for (size_t i = 0; i < parts.size(); ++i) {
        const CLI::App* part = parts[i];
        for (const CLI::Option* option : part->get_options())
            if (!option->get_group().empty()) command.help.options.push_back(help_of(*option));
        for (const CLI::App* app : part->get_subcommands([](const CLI::App*) { return true; })) {
            if (app->get_name().empty()) {
                parts.push_back(app);
            } else if (!app->get_group().empty()) {
                command.help.below.push_back(app->get_name());
                below.push_back({.app = app,
                                 .help = {.path = command.help.path_of(app->get_name()),
                                          .description = app->get_description(),
                                          .footer = app->get_footer(),
                                          .options = {},
                                          .below = {}}});
            }
        }
    }
    return below;
}

}  // namespace

ProgramHelp help_of(const CLI::App& program) {
    ProgramHelp all;
    std::vector<Found> waiting{{.app = &program,
                                .help = {.path = {},
                                         .description = program.get_description(),
                                         .footer = program.get_footer(),
                                         .options = {},
                                         .below = {}}}};
    while (!waiting.empty()) {
        Found next = std::move(waiting.back());
        waiting.pop_back();
        std::vector<Found> below = look_into(next);
        all.push_back(std::move(next.help));
        std::ranges::move(below.rbegin(), below.rend(), std::back_inserter(waiting));
    }
    return all;
}

}  // namespace holdfast::app
