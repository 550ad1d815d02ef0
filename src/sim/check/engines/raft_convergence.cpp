// A healed core soon elects a leader: timeouts are random, so that rivals do not time out together
// again and again. [Raft §5.2]
#include <fmt/format.h>

#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

/// Terms in a row that may pass without a leader. A split vote happens once in a few elections, so
/// this many in a row never happen in practice.
constexpr uint64_t terms_max = 20;

class Convergence final : public Checker {
  public:
    explicit Convergence(const Models& models) : stage_(models.stage), raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "raft-convergence"; }

    void on_effects(NodeId /*node*/, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> /*effects*/) override {
        const ModelStep& step = raft_->step();
        if (step.after.leads) passed_ = 0;
        if (step.after.term <= newest_) return;
        newest_ = step.after.term;
        // With faults, there is no limit to how long it takes.
        if (step.after.leads || stage_.core().empty()) return;
        if (++passed_ == terms_max)
            violated(fmt::format("{} terms up to {} have passed in a healed core without a leader",
                                 passed_, newest_));
    }

  private:
    const RunView& stage_;
    std::shared_ptr<const RaftModel> raft_;
    uint64_t newest_ = 0, passed_ = 0;
};

}  // namespace

CheckerPtr make_raft_convergence(const Models& models) {
    return std::make_unique<Convergence>(models);
}

}  // namespace holdfast::sim
