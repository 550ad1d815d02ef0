// How chance and mining power shape a chain: how steadily blocks come, and what a selfish miner
// earns. Whole nodes without other faults, compared with formulas.
#include <cmath>

#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "consensus/pow/work_proof.h"
#include "sim/plan/fixture.h"
#include "sim/run/world.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t interval_us = 10'000'000;
constexpr uint64_t deepest = 12;

Duration blocks(uint64_t count) {
    return Duration(static_cast<int64_t>(count * interval_us));
}

/// The chain of node 1, and the blocks that it had to give up.
struct Seen {
    std::vector<Duration> at;        ///< by height, from 1 on: when it was first there
    std::vector<Address> miners;     ///< of the same
    std::vector<uint64_t> buried{};  ///< blocks rolled back that had at least so many on top
};

class Diary final : public Checker {
  public:
    Diary(const RunView& stage, Seen& seen) : stage_(stage), seen_(seen) {
        seen_.buried.resize(deepest + 1);
    }
    [[nodiscard]] std::string_view name() const override { return "diary"; }
    void on_block(NodeId node, const ledger::Executed& executed) override {
        if (node != NodeId(1)) return;
        seen_.at.push_back(stage_.now());
        seen_.miners.push_back(executed.block.header.beneficiary);
    }
    void on_rolled_back(NodeId node, const ledger::RolledBack& taken) override {
        if (node != NodeId(1)) return;
        const size_t gone = taken.blocks.size();
        seen_.at.resize(seen_.at.size() - gone);
        seen_.miners.resize(seen_.miners.size() - gone);
        for (size_t on_top = 0; on_top < std::min(gone, deepest + 1); ++on_top)
            seen_.buried[on_top] += gone - on_top;
    }

  private:
    const RunView& stage_;
    Seen& seen_;
};

Plan peaceful(uint64_t nodes, uint64_t duration_blocks) {
    Plan plan{
        .engine = "pow", .nodes = nodes, .duration = blocks(duration_blocks), .streams = false};
    plan.interval_us = interval_us;
    plan.half_life_us = 60 * interval_us;
    plan.final_depth = 30;
    return plan;
}

Seen lived(const Plan& plan) {
    Seen seen;
    const Outcome outcome = run_plan(plan, {.onlooker = [&](const RunView& stage) {
                                         return std::make_unique<Diary>(stage, seen);
                                     }});
    EXPECT_EQ(outcome.verdict, Verdict::held)
        << (outcome.violations.empty() ? "" : outcome.violations.front().what);
    return seen;
}

/// Between two heights, in intervals of the schedule.
double pace(const Seen& seen, size_t from, size_t to) {
    return static_cast<double>((seen.at.at(to) - seen.at.at(from)).count()) /
           static_cast<double>((to - from) * interval_us);
}
/// The same between two moments.
double pace(const Seen& seen, Duration from, Duration to) {
    const auto count =
        std::ranges::count_if(seen.at, [&](Duration at) { return at >= from && at < to; });
    return static_cast<double>((to - from).count()) / (static_cast<double>(count) * interval_us);
}

TEST(Mining, AThousandBlocksKeepTheirIntervalWithinFivePercent) {
    const Seen seen = lived(peaceful(4, 1050));
    ASSERT_GT(seen.at.size(), 1000U);
    const double found = pace(seen, 0, 999);
    RecordProperty("interval", std::to_string(found));
    EXPECT_NEAR(found, 1.0, 0.05);
}

// Right after the change blocks come as much faster or slower; then the schedule has caught up.
TEST(Mining, TwiceAndHalfThePowerAreMadeUpFor) {
    for (const uint64_t per_mille : {uint64_t{2000}, uint64_t{500}}) {
        Plan plan = peaceful(3, 1000);
        plan.faults = {{.at = blocks(100), .kind = FaultKind::hash_rate, .amount = per_mille}};
        const Seen seen = lived(plan);
        const double usual = 1000.0 / static_cast<double>(per_mille);
        const double at_once = pace(seen, blocks(100), blocks(130));
        const double later = pace(seen, blocks(350), blocks(1000));
        RecordProperty("at_once_" + std::to_string(per_mille), std::to_string(at_once));
        RecordProperty("later_" + std::to_string(per_mille), std::to_string(later));
        EXPECT_NEAR(std::log2(at_once), std::log2(usual), 0.7) << per_mille;
        EXPECT_NEAR(later, 1.0, 0.08) << per_mille;
    }
}

// Three times, a quarter of the miners is cut off for minutes, and another one is down meanwhile.
// Each time, the side with less work gives up its blocks, and none of them was final.
TEST(Mining, PartitionsOfMinutesEndOnOneChain) {
    for (const uint64_t nodes : {uint64_t{4}, uint64_t{16}}) {
        Plan plan = peaceful(nodes, 200);
        plan.final_depth = 60;
        for (uint64_t at = 20; at < 200; at += 60) {
            plan.faults.push_back({.at = blocks(at),
                                   .kind = FaultKind::split,
                                   .duration = 4min,
                                   .amount = (uint64_t{1} << nodes / 4) - 1});
            plan.faults.push_back({.at = blocks(at + 5),
                                   .kind = FaultKind::kill,
                                   .duration = 1min,
                                   .node = NodeId(nodes)});
        }
        const Seen seen = lived(plan);
        EXPECT_GE(seen.buried[0], 3U) << "the smaller side had blocks of its own";
        EXPECT_GT(seen.at.size(), 150U);
    }
}

/// The share of blocks that a selfish miner gets with a share `a` of the power, if no other miner
/// supports it in a race. [Eyal & Sirer 2014, §4.3]
double selfish_share(double a) {
    return (4 * a * a * (1 - a) * (1 - a) - a * a * a) / (1 - a * (1 + (2 - a) * a));
}

/// Several runs of 300 blocks together, in which the last of four miners has that much power.
Seen selfish(uint64_t percent, uint64_t runs) {
    Seen all;
    all.buried.resize(deepest + 1);
    for (uint64_t seed = 0; seed < runs; ++seed) {
        Plan plan = peaceful(4, 300);
        plan.seed = seed;
        plan.selfish_percent = percent;
        plan.final_depth = 100;
        const Seen seen = lived(plan);
        all.miners.insert(all.miners.end(), seen.miners.begin(), seen.miners.end());
        for (size_t on_top = 0; on_top <= deepest; ++on_top)
            all.buried[on_top] += seen.buried[on_top];
    }
    return all;
}

// Blocks at each depth are rolled back no more often than attacks on them would succeed. The chain
// grows, and the others get their share of it.
TEST(Mining, ASelfishMinerTakesBackNoMoreThanTheFormulasPredict) {
    for (const uint64_t percent : {uint64_t{10}, uint64_t{30}, uint64_t{45}}) {
        const double share = static_cast<double>(percent) / 100;
        // With almost half of the power, its leads last long, and one run has only few.
        const uint64_t runs = percent > 40 ? 3 : 1;
        const Seen seen = selfish(percent, runs);
        const auto count = static_cast<double>(seen.miners.size());
        const auto his = static_cast<double>(
            std::ranges::count(seen.miners, member(NodeId(4)).operator_account));
        fmt::print(
            "{} % of power: {:.1f} % of {} blocks, by the formula {:.1f} %; rolled back {}\n",
            percent, 100 * his / count, count, 100 * selfish_share(share),
            fmt::join(seen.buried, " "));
        EXPECT_NEAR(his / count, selfish_share(share), 0.12) << percent;
        EXPECT_GT(count, 0.8 * 300 * static_cast<double>(runs)) << percent;
        EXPECT_GT(seen.buried[0], 0U) << "he never was ahead";
        for (uint64_t on_top = 1; on_top <= deepest; ++on_top) {
            const double bound = pow::reversal_probability(share, on_top);
            const double deviation = std::sqrt(bound * (1 - bound) / count);
            EXPECT_LE(static_cast<double>(seen.buried[on_top]) / count, bound + 3 * deviation)
                << percent << " " << on_top;
        }
    }
}

}  // namespace
}  // namespace holdfast::sim
