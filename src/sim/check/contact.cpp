// All members that keep working notice a member that is gone permanently, and none takes a working
// one for gone. No agreement may depend on this, so only the final result counts, and not how often
// a node was wrong before.
#include <algorithm>

#include <fmt/format.h>

#include "node/node.h"
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

class Contact final : public Checker {
  public:
    explicit Contact(const RunView& stage) : stage_(stage) {}
    [[nodiscard]] std::string_view name() const override { return "contact"; }

    void on_start(NodeId node, const NodeStart& /*start*/) override { silent_.erase(node); }
    void on_input(NodeId node, const consensus::Input& input) override {
        if (const auto* reported = std::get_if<consensus::SilentMembers>(&input))
            silent_[node] = reported->members;
    }
    [[nodiscard]] std::string waits_for() const override;

  private:
    [[nodiscard]] bool is_judged(NodeId node) const;
    [[nodiscard]] std::string wrong_about(NodeId by, NodeId about) const;

    const RunView& stage_;
    std::map<NodeId, std::vector<NodeId>> silent_;
};

/// A node with the first release sends no signs of life, and a dishonest one sends anything.
bool Contact::is_judged(NodeId node) const {
    const NodeView view = stage_.view(node);
    return view.node != nullptr && !view.paused && view.node->members().find(node) != nullptr &&
           !stage_.plan().is_old(node) && !stage_.plan().lies(node);
}

std::string Contact::wrong_about(NodeId by, NodeId about) const {
    const auto at = silent_.find(by);
    const bool is_silent =
        at != silent_.end() && std::ranges::find(at->second, about) != at->second.end();
    const auto core = stage_.core();
    const bool is_core = std::ranges::find(core, about) != core.end();
    if (is_silent && is_core && is_judged(about))
        return fmt::format("node {} takes node {} for gone, which is there", by, about);
    if (!is_silent && !stage_.view(about).up)
        return fmt::format("node {} does not notice that node {} is gone", by, about);
    return {};
}

std::string Contact::waits_for() const {
    if (stage_.plan().misled_percent > 0) return {};
    for (const NodeId by : stage_.core()) {
        if (!is_judged(by)) continue;
        for (const chain::Member& about : stage_.view(by).node->members().members)
            if (about.id != by)
                if (std::string text = wrong_about(by, about.id); !text.empty()) return text;
    }
    return {};
}

}  // namespace

CheckerPtr make_contact(const Models& models) {
    return std::make_unique<Contact>(models.stage);
}

}  // namespace holdfast::sim
