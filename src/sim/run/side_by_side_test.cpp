// Several ledgers in one simulation: each has its own world, and all have one time.
#include <gtest/gtest.h>

#include "sim/run/world.h"

namespace holdfast::sim {
namespace {

class TimeSeen final : public Checker {
  public:
    TimeSeen(const RunView& stage, std::vector<Duration>& seen) : stage_(stage), seen_(seen) {}
    [[nodiscard]] std::string_view name() const override { return "time-seen"; }

    void on_effects(NodeId /*node*/, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> /*effects*/) override {
        if (stage_.now() < stage_.plan().duration) seen_.push_back(stage_.now());
    }

  private:
    const RunView& stage_;
    std::vector<Duration>& seen_;
};

TEST(SideBySide, EachLedgerGoesAsIfItWereAloneAndAllAtOneTime) {
    std::vector<Plan> plans;
    for (const std::string engine : {"raft", "bft", "paxos"})
        plans.push_back(
            draw_plan({.engine = engine, .nodes = 4, .seed = 7, .duration = 5s}).value());
    std::vector<Duration> seen;
    const auto together = run_plans(plans, {.onlooker = [&](const RunView& stage) {
                                        return std::make_unique<TimeSeen>(stage, seen);
                                    }});

    EXPECT_TRUE(std::ranges::is_sorted(seen));
    ASSERT_EQ(together.size(), plans.size());
    for (size_t i = 0; i < plans.size(); ++i) {
        EXPECT_GT(together[i].transfers_acknowledged, 0U);
        EXPECT_EQ(together[i].trace, run_plan(plans[i]).trace) << plans[i].engine;
    }
}

}  // namespace
}  // namespace holdfast::sim
