// The checkers of linked ledgers notice each fault that rules 5 are known to have, and runs repeat.
#include "sim/run/disasters.h"

#include <set>

#include <gtest/gtest.h>

#include "sim/plan/linked_plans.h"

namespace holdfast::sim {
namespace {

Outcome disaster(uint64_t seed, uint64_t rules) {
    auto plans = draw_linked_plans({.seed = seed, .duration = 10s, .load_per_second = 2}, 3);
    EXPECT_TRUE(plans);
    for (Plan& plan : *plans) plan.rules = rules;
    return run_disasters(*plans);
}

struct Known {
    std::string_view checker, disaster;
    std::vector<uint64_t> seeds;  ///< one is enough: what relayers do may change
};

TEST(Disasters, TheFaultsOfRules5AreNoticed) {
    constexpr uint64_t faulty_rules = 5;
    const std::vector<Known> all{
        {"links-issued", "restart_from_backup", {55,  23,  25,  29,  31,  32,  35,  36,
                                                 42,  47,  49,  27,  67,  73,  74,  78,
                                                 106, 113, 115, 120, 130, 132, 135, 136}},
        {"links-issued", "all_members_lie", {4, 38, 40}},
        {"links-refused", "", {46, 21}},
        {"links-stranded", "", {3, 46, 60, 76, 80, 105}},
    };
    for (const Known& known : all) {
        const bool is_noticed = std::ranges::any_of(known.seeds, [&](uint64_t seed) {
            const Outcome outcome = disaster(seed, faulty_rules);
            return !outcome.violations.empty() &&
                   outcome.violations.front().checker == known.checker &&
                   (known.disaster.empty() || outcome.faults.contains(std::string(known.disaster)));
        });
        EXPECT_TRUE(is_noticed) << known.checker << " " << known.disaster;
    }
}

TEST(Disasters, TheSameSeedIsTheSameRun) {
    constexpr uint64_t seed = 46, rules = 5;
    EXPECT_EQ(disaster(seed, rules).trace, disaster(seed, rules).trace);
}

}  // namespace
}  // namespace holdfast::sim
