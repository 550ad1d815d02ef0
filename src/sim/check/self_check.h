// What engines can check about themselves. The checker of each engine decides when, apart from the
// end of a run.
#pragma once

#include <fmt/format.h>

#include "sim/check/checkers.h"

namespace holdfast::sim {

class InvariantChecker : public Checker {
  public:
    InvariantChecker(const Models& models, SelfCheck self_check)
        : stage_(models.stage), self_check_(std::move(self_check)) {}
    void at_end() override {
        for (const NodeId node : stage_.nodes())
            if (const consensus::Engine* engine = stage_.view(node).engine) look(node, *engine);
    }

  protected:
    void look(NodeId node, const consensus::Engine& engine) {
        for (const std::string& rule : self_check_(engine))
            violated(fmt::format("node {}: not so: {}", node, rule));
    }

  private:
    const RunView& stage_;
    SelfCheck self_check_;
};

}  // namespace holdfast::sim
