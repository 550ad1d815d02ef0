// Nothing is forbidden: the last member cannot be removed anyway.
#include "sim/private/atlas.h"

#include <algorithm>

namespace holdfast::sim {
namespace {

class PrivateAtlas final : public FaultAtlas {
  public:
    PrivateAtlas(const Machines& machines, std::function<bool(NodeId)> may_post,
                 std::function<bool(NodeId)> is_unconfirmed)
        : machines_(machines),
          may_post_(std::move(may_post)),
          is_unconfirmed_(std::move(is_unconfirmed)) {}

    [[nodiscard]] std::string forbids_damage(NodeId /*node*/) override { return {}; }
    [[nodiscard]] std::string forbids_change(FaultKind /*kind*/, NodeId /*node*/) override {
        return {};
    }
    void damaged(NodeId /*node*/) override {}
    /// At least one member that can post, and perhaps others.
    [[nodiscard]] std::vector<NodeId> draw_core(Random& random) override {
        std::vector<NodeId> core = shuffled(machines_, random);
        const auto member = std::ranges::find_if(core, may_post_);
        if (member != core.end()) std::iter_swap(core.begin(), member);
        core.resize(random.between(1, core.size()));
        std::ranges::sort(core);
        return core;
    }
    /// A change may have been ordered that no node had executed when the core was drawn.
    [[nodiscard]] std::string hopeless(const std::vector<NodeId>& core) override {
        if (std::ranges::none_of(core, may_post_)) return "no member that can post is healed";
        return std::ranges::any_of(core, is_unconfirmed_)
                   ? "too few members are healed to confirm what a new one has read"
                   : "";
    }
    void remember(const Machine& /*machine*/) override {}

  private:
    const Machines& machines_;
    std::function<bool(NodeId)> may_post_, is_unconfirmed_;
};

}  // namespace

std::unique_ptr<FaultAtlas> make_private_atlas(const FaultAtlas::Machines& machines,
                                               std::function<bool(NodeId)> may_post,
                                               std::function<bool(NodeId)> is_unconfirmed) {
    return std::make_unique<PrivateAtlas>(machines, std::move(may_post), std::move(is_unconfirmed));
}

}  // namespace holdfast::sim
