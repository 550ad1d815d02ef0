// An epoch with the same members begins before the stores are flushed. So a power cut can put all
// ledgers back into an earlier epoch than their journals.
#include <algorithm>

#include <gtest/gtest.h>

#include "sim/run/world.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t short_epoch_blocks = 8;
constexpr Duration flushes_stop_at = 2s;

/// Counts the starts of a node in an earlier epoch than the one of its last block.
class EpochSetbacks final : public Checker {
  public:
    explicit EpochSetbacks(uint64_t& count) : count_(count) {}
    [[nodiscard]] std::string_view name() const override { return "epoch-setbacks"; }

    void on_block(NodeId node, const ledger::Executed& executed) override {
        epochs_[node] = (executed.block.header.number.value - 1) / short_epoch_blocks;
    }
    void on_start(NodeId node, const NodeStart& start) override {
        if (start.base.applied.value / short_epoch_blocks < epochs_[node]) ++count_;
    }

  private:
    uint64_t& count_;
    std::map<NodeId, uint64_t> epochs_;
};

/// Payments and reads at all nodes. The power fails at another moment for each seed.
Plan power_cut_before_a_flush(uint64_t nodes, uint64_t seed, bool loses_journal) {
    Plan plan{.engine = "bft", .seed = seed, .nodes = nodes, .duration = 5s};
    plan.epoch_blocks = short_epoch_blocks;
    const Duration cut_at = flushes_stop_at + static_cast<int64_t>(seed) * 37ms;
    for (NodeId id(1); id.value <= nodes; ++id)
        plan.faults.push_back({.at = flushes_stop_at,
                               .kind = FaultKind::stall,
                               .duration = cut_at - flushes_stop_at + 1ms,
                               .node = id,
                               .amount = static_cast<uint64_t>(env::Lane::bulk)});
    if (loses_journal)
        plan.faults.push_back({.at = cut_at,
                               .kind = FaultKind::lose_journal,
                               .duration = 100ms,
                               .node = NodeId(1 + seed % nodes)});
    plan.faults.push_back({.at = cut_at, .kind = FaultKind::power_all, .duration = 100ms});
    uint64_t count = 0;
    for (Duration at = 1500ms; at < plan.duration; at += 20ms, ++count)
        plan.operations.push_back(
            {.at = at,
             .kind = count % 3 == 0 ? OperationKind::read : OperationKind::transfer,
             .account = count % plan.accounts,
             .node = NodeId(1 + count % nodes)});
    return plan;
}

TEST(EpochEnds, APowerCutBeforeTheFlushLosesNothingAndAccusesNoMember) {
    for (const uint64_t nodes : {uint64_t{1}, uint64_t{4}, uint64_t{7}})
        for (const bool loses_journal : {false, true}) {
            if (loses_journal && nodes == 1) continue;
            uint64_t setbacks = 0, losses = 0;
            for (uint64_t seed = 4; seed <= 12; seed += 2) {
                SCOPED_TRACE(fmt::format("{} nodes, seed {}, lost {}", nodes, seed, loses_journal));
                const Outcome outcome =
                    run_plan(power_cut_before_a_flush(nodes, seed, loses_journal),
                             {.onlooker = [&](const RunView& /*stage*/) {
                                 return std::make_unique<EpochSetbacks>(setbacks);
                             }});
                for (const Violation& it : outcome.violations)
                    ADD_FAILURE() << it.checker << ": " << it.what;
                EXPECT_FALSE(outcome.unrecoverable);
                losses += outcome.faults.count("lose-journal");
            }
            EXPECT_GE(setbacks, nodes) << nodes << " nodes";
            EXPECT_EQ(losses > 0, loses_journal) << nodes << " nodes";
        }
}

}  // namespace
}  // namespace holdfast::sim
