// The seed decides everything, so no option about a plan applies.
#include "app/commands/sim_combinations.h"

#include <set>

#include <CLI/CLI.hpp>
#include <fmt/ranges.h>

#include "sim/combined/aspects.h"

namespace holdfast::app {

void add_combinations_option(CLI::App& command, bool& is_chosen) {
    const std::set<std::string> allowed{"--help",       "--seed",  "--seeds", "--jobs",
                                        "--keep-going", "--trace", "--quiet"};
    const std::vector<CLI::Option*> others = command.get_options();
    CLI::Option* option = command.add_flag(
        "--combinations", is_chosen,
        "Simulate linked and private ledgers with features and disasters drawn together");
    for (CLI::Option* other : others)
        if (!allowed.contains(other->get_name())) option->excludes(other);
}

void print_combinations(const sim::Tally& tally) {
    std::vector<sim::TallyRow> rows = sim::rows(tally, {});
    std::erase_if(rows, [](const sim::TallyRow& row) {
        return row.name.starts_with("marks") || row.value.starts_with('0');
    });
    const std::vector<std::string> missed = sim::missed_pairs(tally.marks);
    rows.push_back({"pairs never reached",
                    missed.empty() ? "none" : fmt::format("{}", fmt::join(missed, ", "))});
    fmt::print("{}\nSeeds that reached each pair:\n\n{}", sim::table(rows),
               sim::table_of_pairs(tally.marks));
}

}  // namespace holdfast::app
