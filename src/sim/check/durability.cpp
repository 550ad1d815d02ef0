// A6: when a position is first delivered anywhere, a quorum of the deciding configuration has its
// entry durably, or its block in the ledger. It is not enough to look at the leader: it may commit
// what only its followers have on disk. A journal that is lost later counts, because it had the
// entry when it acknowledged it.
#include <fmt/format.h>

#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

class Durability final : public Checker {
  public:
    explicit Durability(const Models& models) : raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "durability"; }

    void on_start(NodeId node, const NodeStart& start) override {
        in_ledger_[node] = start.base.applied;
    }
    void on_input(NodeId node, const consensus::Input& input) override {
        // Blocks from peers are flushed before the engine learns of them.
        if (const auto* synced = std::get_if<consensus::Synced>(&input))
            in_ledger_[node] = std::max(in_ledger_[node], synced->position);
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            const auto* deliver = std::get_if<consensus::Deliver>(&effect);
            if (deliver == nullptr || deliver->position <= delivered_) continue;
            delivered_ = deliver->position;
            check(node, *deliver);
        }
    }

  private:
    void check(NodeId node, const consensus::Deliver& deliver);

    std::shared_ptr<const RaftModel> raft_;
    std::map<NodeId, Height> in_ledger_;
    Height delivered_;
};

void Durability::check(NodeId node, const consensus::Deliver& deliver) {
    const auto checkpoint = decoded<raft::Checkpoint>(deliver.checkpoint);
    if (!checkpoint)
        return violated(fmt::format("node {} delivers {} without a mark", node, deliver.position));
    const ModelNode& deliverer = raft_->node(node);
    const uint64_t index = checkpoint->index.value;
    const ModelEntry* delivered_entry = deliverer.log.at(index);
    const auto holds = [&](const ModelNode& other) {
        const auto ledger = in_ledger_.find(other.voter_id.node);
        if (ledger != in_ledger_.end() && ledger->second >= deliver.position) return true;
        if (!other.has(index)) return false;
        const ModelEntry* entry = other.log.at(index);
        return entry == nullptr ||
               (entry->term == checkpoint->term.value &&
                (delivered_entry == nullptr || entry->print == delivered_entry->print));
    };
    // A leader decides by the newest configuration in its log at the start of the step. Other nodes
    // repeat a decision made elsewhere, under one that was in force there at or after this entry.
    const ModelStep& step = raft_->step();
    if (step.before.leads) {
        if (raft_->quorum(*step.configuration_before, holds)) return;
    } else {
        const auto& all = deliverer.log.configurations();
        for (auto it = all.rbegin(); it != all.rend(); ++it) {
            if (raft_->quorum(*it->second, holds)) return;
            if (it->first <= index) break;
        }
    }
    violated(fmt::format("node {} delivers {} (entry {} of term {}), which no quorum has on disk",
                         node, deliver.position, index, checkpoint->term));
}

}  // namespace

CheckerPtr make_durability(const Models& models) {
    return std::make_unique<Durability>(models);
}

}  // namespace holdfast::sim
