// B2: what an engine takes for durable is durable, whether it uses that at the moment or not.
#include <fmt/format.h>

#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

class DurableBelief final : public Checker {
  public:
    [[nodiscard]] std::string_view name() const override { return "durable-belief"; }

    void on_start(NodeId node, const NodeStart& start) override {
        on_disk_[node] = {};
        for (const consensus::JournalRecord& record : start.records)
            on_disk_[node] = std::max(on_disk_[node], record.token);
    }
    void on_disk_synced(NodeId node, consensus::Token token) override {
        on_disk_[node] = std::max(on_disk_[node], token);
    }
    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> /*effects*/) override {
        for (const auto& [what, value] : engine.probe())
            if (what == "synced" && value > on_disk_[node].value)
                violated(fmt::format("node {} takes record {} for durable; the platter has {}",
                                     node, value, on_disk_[node]));
    }

  private:
    std::map<NodeId, consensus::Token> on_disk_;
};

}  // namespace

CheckerPtr make_durable_belief(const Models& /*models*/) {
    return std::make_unique<DurableBelief>();
}

}  // namespace holdfast::sim
