// What an engine can check about itself, every so many steps. Raft has its own rules for when,
// because its checks take as long as its log.
#include "sim/check/self_check.h"

namespace holdfast::sim {
namespace {

constexpr uint64_t look_every_steps = 64;

class Invariants final : public InvariantChecker {
  public:
    Invariants(const Models& models, std::string_view name, SelfCheck self_check)
        : InvariantChecker(models, std::move(self_check)), name_(name) {}
    [[nodiscard]] std::string_view name() const override { return name_; }

    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> /*effects*/) override {
        if (++steps_ % look_every_steps == 0) look(node, engine);
    }

  private:
    std::string_view name_;
    uint64_t steps_ = 0;
};

}  // namespace

CheckerPtr make_invariants(const Models& models, std::string_view name, SelfCheck self_check) {
    return std::make_unique<Invariants>(models, name, std::move(self_check));
}

}  // namespace holdfast::sim
