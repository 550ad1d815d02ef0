// A1, A2, A4: all nodes execute the same block at each height, in order, each block on the one
// before; and what engines deliver is the same everywhere. Keeps the chain that the other checkers
// read.
#include <fmt/format.h>

#include "node/node.h"
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

class Agreement final : public Checker {
  public:
    explicit Agreement(const Models& models) : stage_(models.stage), chain_(models.chain) {}
    [[nodiscard]] std::string_view name() const override { return "agreement"; }

    void on_start(NodeId node, const NodeStart& start) override {
        // The last block of an epoch may be in the ledger before the engine counts it.
        const env::StateStore* store = stage_.view(node).store;
        const Height head = store != nullptr ? ledger::reader_at_head(*store).head() : Height{};
        boots_[node] = {.delivered = start.base.applied,
                        .executed = std::max(start.base.applied, head)};
    }
    void on_input(NodeId node, const consensus::Input& input) override {
        if (const auto* synced = std::get_if<consensus::Synced>(&input))
            boots_[node].delivered = std::max(boots_[node].delivered, synced->position);
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        for (const consensus::Effect& effect : effects) {
            if (const auto* deliver = std::get_if<consensus::Deliver>(&effect))
                delivered(node, *deliver);
            if (const auto* final = std::get_if<consensus::Final>(&effect);
                final != nullptr && final->upto > boots_[node].delivered)
                violated(fmt::format("node {} calls {} final, and has delivered up to {}", node,
                                     final->upto, boots_[node].delivered));
        }
    }
    void on_block(NodeId node, const ledger::Executed& executed) override;

  private:
    struct Delivered {
        uint64_t payload = 0;
        consensus::Origin origin;
    };
    struct Boot {
        Height delivered, executed;
        uint64_t snapshots = 0;
    };
    void delivered(NodeId node, const consensus::Deliver& deliver);
    bool jumped(NodeId node);
    void check_chain(NodeId node, const chain::Block& block);

    const RunView& stage_;
    std::shared_ptr<Chain> chain_;
    std::map<NodeId, Boot> boots_;
    std::unordered_map<Height, Delivered> delivered_;
    std::unordered_map<Height, chain::Origin> origins_;
    std::optional<Hash32> genesis_;
};

void Agreement::delivered(NodeId node, const consensus::Deliver& deliver) {
    Boot& boot = boots_[node];
    if (deliver.position != boot.delivered.next())
        violated(
            fmt::format("node {} delivers {} after {}", node, deliver.position, boot.delivered));
    boot.delivered = deliver.position;
    const Delivered now{fingerprint(*deliver.payload), deliver.origin};
    const auto [first, fresh] = delivered_.try_emplace(deliver.position, now);
    if (fresh) return;
    if (first->second.payload != now.payload)
        violated(fmt::format("node {} delivers another payload than others did at {}", node,
                             deliver.position));
    if (first->second.origin != now.origin)
        violated(fmt::format("node {} delivers {} as of another origin than others did", node,
                             deliver.position));
}

// A snapshot replaces blocks. The node counts the snapshots that it took.
bool Agreement::jumped(NodeId node) {
    const NodeView view = stage_.view(node);
    if (view.node == nullptr) return false;
    const uint64_t snapshots = view.node->status().counters.snapshots_synced;
    return std::exchange(boots_[node].snapshots, snapshots) < snapshots;
}

void Agreement::on_block(NodeId node, const ledger::Executed& executed) {
    Boot& boot = boots_[node];
    const Height height = executed.block.header.number;
    if (height != boot.executed.next() && (height <= boot.executed || !jumped(node)))
        violated(fmt::format("node {} executes block {} after {}", node, height, boot.executed));
    boot.executed = height;
    if (const ChainBlock* first = chain_->at(height)) {
        if (first->hash != executed.block.hash)
            violated(fmt::format("node {} executes another block {} than others did: {}, not {}",
                                 node, height, to_hex(executed.block.hash.view()),
                                 to_hex(first->hash.view())));
        return;
    }
    chain_->take(executed, stage_.view(node).store);
    check_chain(node, executed.block);
}

void Agreement::check_chain(NodeId node, const chain::Block& block) {
    const Height height = block.header.number;
    const Hash32& parent = block.header.parent_hash;
    if (height == Height(1)) {
        if (!genesis_) genesis_ = parent;
        if (*genesis_ != parent) violated(fmt::format("node {} begins on another genesis", node));
    } else if (const ChainBlock* before = chain_->at(height.previous());
               before != nullptr && before->hash != parent) {
        violated(
            fmt::format("block {} of node {} is not on block {}", height, node, height.previous()));
    }
    const auto extra = chain::extra_of(block.header);
    if (!extra) return violated(fmt::format("block {} says nothing of its origin", height));
    origins_[height] = extra->origin;
    const auto before = origins_.find(height.previous());
    if (before == origins_.end()) return;
    // Some engines start to count views again in each epoch. And in Paxos, a value that an earlier
    // leader left in a later slot may follow values of a newer leader.
    const bool views_restart =
        stage_.plan().engine == "paxos" ||
        (stage_.plan().engine == "bft" && extra->origin.epoch > before->second.epoch);
    if ((extra->origin.view < before->second.view && !views_restart) ||
        extra->origin.epoch < before->second.epoch)
        violated(fmt::format("block {} is of view {} in epoch {}, the one before of {} in {}",
                             height, extra->origin.view, extra->origin.epoch, before->second.view,
                             before->second.epoch));
}

}  // namespace

CheckerPtr make_agreement(const Models& models) {
    return std::make_unique<Agreement>(models);
}

}  // namespace holdfast::sim
