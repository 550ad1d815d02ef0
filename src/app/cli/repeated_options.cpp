// By default, CLI11 gives all words up to the next option to an option with several values.
#include "app/cli/repeated_options.h"

#include <algorithm>

#include <CLI/CLI.hpp>

namespace holdfast::app {
namespace {

// NOLINTNEXTLINE(misc-no-recursion): as deep as the subcommands
void take_one_value_each(CLI::App& app, bool has_arguments) {
    const auto options = app.get_options();
    has_arguments = has_arguments || std::ranges::any_of(options, &CLI::Option::get_positional);
    for (CLI::Option* option : options)
        if (has_arguments && !option->get_positional() && option->get_items_expected_max() > 1)
            option->allow_extra_args(false);
    for (CLI::App* below : app.get_subcommands([](const CLI::App*) { return true; })) {
        const bool is_group = below->get_name().empty();  // a group of options of the same command
        take_one_value_each(*below, is_group && has_arguments);
    }
}

}  // namespace

void take_one_value_each(CLI::App& app) {
    take_one_value_each(app, false);
}

}  // namespace holdfast::app
