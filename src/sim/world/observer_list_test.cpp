// What checkers are told of dishonest nodes: only what others receive from them.
#include "sim/world/observer_list.h"

#include <gtest/gtest.h>

namespace holdfast::sim {
namespace {

constexpr NodeId honest{1}, dishonest{2};

class ByzantineStage final : public RunView {
  public:
    ByzantineStage() { plan_.byzantine = uint64_t{1} << (dishonest.value - 1); }
    [[nodiscard]] const Plan& plan() const override { return plan_; }
    [[nodiscard]] const chain::Genesis& genesis() const override { return genesis_; }
    [[nodiscard]] Duration now() const override { return {}; }
    [[nodiscard]] std::vector<NodeId> nodes() const override { return {honest}; }
    [[nodiscard]] NodeView view(NodeId node) const override { return {.id = node}; }

  private:
    Plan plan_;
    chain::Genesis genesis_;
};

class Starts final : public Checker {
  public:
    explicit Starts(std::vector<NodeId>& seen) : seen_(seen) {}
    [[nodiscard]] std::string_view name() const override { return "starts"; }
    void on_start(NodeId node, const NodeStart& /*start*/) override { seen_.push_back(node); }
    void on_unsynced_start(NodeId node) override { seen_.push_back(node); }

  private:
    std::vector<NodeId>& seen_;
};

TEST(ObserverList, ReportsNoStartOfADishonestNode) {
    const ByzantineStage stage;
    std::vector<NodeId> seen;
    ObserverList watch(stage, nullptr, {});
    watch.add(std::make_unique<Starts>(seen));
    for (const NodeId node : {dishonest, honest}) {
        watch.started(node, {{}, {}, consensus::JournalHealth::intact, 1});
        watch.notify(&Checker::on_unsynced_start, node);
    }
    EXPECT_EQ(seen, (std::vector{honest, honest}));
}

}  // namespace
}  // namespace holdfast::sim
