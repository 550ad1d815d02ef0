// What a Raft node can check about itself. The check walks the whole log, so a longer log is
// checked less often, and each new leader at once.
#include "sim/check/self_check.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t look_every_steps_min = 64;

class RaftInvariants final : public InvariantChecker {
  public:
    RaftInvariants(const Models& models, SelfCheck self_check)
        : InvariantChecker(models, std::move(self_check)), raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "raft-invariants"; }

    void on_start(NodeId node, const NodeStart& /*start*/) override { steps_[node] = 0; }
    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> /*effects*/) override {
        const ModelStep& step = raft_->step();
        const uint64_t length = step.after.last - std::min(step.after.start, step.after.last);
        uint64_t& left = steps_[node];
        const bool elected = step.after.leads && !step.before.leads;
        if (left != 0) --left;
        if (left != 0 && !elected) return;
        left = std::max(look_every_steps_min, length);
        look(node, engine);
    }

  private:
    std::shared_ptr<const RaftModel> raft_;
    std::map<NodeId, uint64_t> steps_;  ///< until the next check
};

}  // namespace

CheckerPtr make_raft_invariants(const Models& models, SelfCheck self_check) {
    return std::make_unique<RaftInvariants>(models, std::move(self_check));
}

}  // namespace holdfast::sim
