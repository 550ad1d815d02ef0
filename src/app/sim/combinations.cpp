// Leaves out the rows that such a run does not count.
#include "app/sim/combinations.h"

#include <set>

#include <fmt/ranges.h>

#include "sim/combined/aspects.h"

namespace holdfast::app {

void print_combinations(const sim::Tally& tally) {
    std::vector<sim::TallyRow> rows = sim::rows(tally, {});
    const std::set<std::string> not_counted{"transfers in doubt", "reads answered",
                                            "excused from progress"};
    std::erase_if(rows, [&](const sim::TallyRow& row) {
        return row.name.starts_with("marks") || not_counted.contains(row.name);
    });
    const std::vector<std::string> missed = sim::missed_pairs(tally.coverage);
    rows.push_back({"pairs never reached",
                    missed.empty() ? "none" : fmt::format("{}", fmt::join(missed, ", "))});
    fmt::print("{}\nSeeds that reached each pair:\n\n{}", sim::table(rows),
               sim::table_of_pairs(tally.coverage));
}

}  // namespace holdfast::app
