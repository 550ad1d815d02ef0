// Leaves out the rows that such a run does not count.
#include "app/sim/combinations.h"

#include <set>

#include <fmt/ranges.h>

#include "sim/combined/aspects.h"
#include "sim/combined/situations.h"

namespace holdfast::app {
namespace {

std::string list_or_none(const std::vector<std::string>& names) {
    return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace

void print_combinations(const sim::Tally& tally) {
    sim::Tally rest = tally;
    std::string counts = "| situation | times |\n|---|--:|\n";
    std::vector<std::string> missed;
    for (const std::string_view name : sim::situations) {
        const auto count = rest.faults.extract(std::string(name));
        counts += fmt::format("| {} | {} |\n", name, count ? count.mapped() : 0);
        if (!count) missed.emplace_back(name);
    }
    std::vector<sim::TallyRow> rows = sim::rows(rest, {});
    const std::set<std::string> not_counted{"transfers in doubt", "reads answered",
                                            "excused from progress"};
    std::erase_if(rows, [&](const sim::TallyRow& row) {
        return row.name.starts_with("marks") || not_counted.contains(row.name);
    });
    rows.push_back({"pairs never reached", list_or_none(sim::missed_pairs(tally.coverage))});
    rows.push_back({"situations missed", list_or_none(missed)});
    fmt::print(
        "{}\nSeeds that reached each pair:\n\n{}\nProposals, observers, auditors and tokens:\n\n{}",
        sim::table(rows), sim::table_of_pairs(tally.coverage), counts);
}

}  // namespace holdfast::app
