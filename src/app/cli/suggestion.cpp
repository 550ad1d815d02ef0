// Finds the nearest word by edit distance. Two swapped letters count as one mistake.
#include "app/cli/suggestion.h"

#include <algorithm>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "app/cli/help_text.h"
#include "base/shown_text.h"

namespace holdfast::app {
namespace {

size_t mistakes(std::string_view typed, std::string_view meant) {
    std::vector<std::vector<size_t>> table(typed.size() + 1, std::vector<size_t>(meant.size() + 1));
    for (size_t i = 0; i <= typed.size(); ++i) {
        for (size_t j = 0; j <= meant.size(); ++j) {
            if (i == 0 || j == 0) {
                table[i][j] = i + j;
                continue;
            }
            const bool is_same = typed[i - 1] == meant[j - 1];
            table[i][j] = std::min({table[i - 1][j] + 1, table[i][j - 1] + 1,
                                    table[i - 1][j - 1] + (is_same ? 0 : 1)});
            if (i > 1 && j > 1 && typed[i - 1] == meant[j - 2] && typed[i - 2] == meant[j - 1])
                table[i][j] = std::min(table[i][j], table[i - 2][j - 2] + 1);
        }
    }
    return table[typed.size()][meant.size()];
}

/// Empty if none is near enough.
std::string nearest(std::string_view typed, const std::vector<std::string>& words) {
    const auto best = std::ranges::min_element(
        words, {}, [&](const std::string& word) { return mistakes(typed, word); });
    const size_t bearable = std::max<size_t>(1, typed.size() / 3);
    return best == words.end() || mistakes(typed, *best) > bearable ? "" : *best;
}

std::string unknown_name_text(std::string_view kind, std::string_view typed,
                              std::string_view command, const std::vector<std::string>& words) {
    const std::string meant = nearest(typed, words);
    return fmt::format("{} has no {} {}.{} To list all: {} --help\n", command, kind,
                       quoted_text(typed),
                       meant.empty() ? "" : fmt::format(" Did you mean {}?", meant), command);
}

}  // namespace

std::string unknown_argument(const CLI::App& app, int argc, const char* const* argv) {
    const CLI::App* at = &app;
    std::string command = app.get_name();
    for (int i = 1; i < argc; ++i) {
        const std::string typed = argv[i];
        if (typed.starts_with("--")) {
            const std::string name = typed.substr(2, typed.find('=') - 2);
            const auto options = at->get_options();
            if (std::ranges::any_of(options,
                                    [&](const auto* one) { return one->check_lname(name); }))
                continue;
            std::vector<std::string> names;
            for (const CLI::Option* option : options)
                std::ranges::move(shown_names(*option), std::back_inserter(names));
            return unknown_name_text("option", "--" + name, command, names);
        }
        const auto below = at->get_subcommands([](const CLI::App*) { return true; });
        if (below.empty() || typed.starts_with('-')) continue;
        const auto found = std::ranges::find_if(
            below, [&](const CLI::App* one) { return one->check_name(typed); });
        if (found != below.end()) {
            at = *found;
            command += ' ' + typed;
            continue;
        }
        std::vector<std::string> names;
        names.reserve(below.size());
        for (const CLI::App* one : below) names.push_back(one->get_name());
        return unknown_name_text("command", typed, command, names);
    }
    return at->get_require_subcommand_min() > 0 ? at->help() : std::string();
}

}  // namespace holdfast::app
