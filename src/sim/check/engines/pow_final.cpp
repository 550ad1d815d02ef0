// With proof of work, the chain is what is final: at each height, the same block for all nodes,
// each on the one before, which never changes. Keeps the chain that the other checkers read.
#include <fmt/format.h>

#include "ledger/ledger_view.h"
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

class PowFinal final : public Checker {
  public:
    explicit PowFinal(const Models& models) : stage_(models.stage), chain_(models.chain) {}
    [[nodiscard]] std::string_view name() const override { return "pow-final"; }

    void on_start(NodeId node, const NodeStart& /*start*/) override { compared_.erase(node); }
    void on_block(NodeId node, const ledger::Executed& /*executed*/) override { look(node); }
    void on_rolled_back(NodeId node, const ledger::RolledBack& taken) override {
        const Height lowest = taken.blocks.back().header.number;
        for (const chain::Block& block : taken.blocks) {
            const ChainBlock* final = chain_->at(block.header.number);
            if (final != nullptr && final->hash == block.hash)
                violated(fmt::format("node {} rolls back {} blocks down to {}, and {} is final",
                                     node, taken.blocks.size(), lowest, block.header.number));
        }
        look(node);
    }
    void at_end() override {
        for (const NodeId node : stage_.nodes()) {
            compared_.erase(node);
            look(node);
        }
    }

  private:
    void look(NodeId node);

    const RunView& stage_;
    std::shared_ptr<Chain> chain_;
    std::map<NodeId, Height> compared_;  ///< in this boot
};

void PowFinal::look(NodeId node) {
    const env::StateStore* store = stage_.view(node).store;
    if (store == nullptr) return;
    const ledger::LedgerView reader = ledger::reader_at_head(*store);
    const Height final = reader.final();
    for (Height& at = compared_[node]; at < final;) {
        ++at;
        const auto hash = reader.block_hash(at);
        if (!hash) return violated(fmt::format("node {} lacks block {}, which is final", node, at));
        if (const ChainBlock* known = chain_->at(at)) {
            if (known->hash == *hash) continue;
            return violated(
                fmt::format("for node {} another block {} is final than for others: "
                            "{}, not {}",
                            node, at, to_hex(hash->view()), to_hex(known->hash.view())));
        }
        auto kept = kept_block(reader, at);
        if (!kept) return violated(fmt::format("node {} has pruned block {} too soon", node, at));
        const ChainBlock* before = chain_->at(at.previous());
        if (before != nullptr && before->hash != kept->parent)
            violated(fmt::format("final block {} of node {} is not on the one before", at, node));
        chain_->append(std::move(*kept));
    }
}

}  // namespace

CheckerPtr make_pow_final(const Models& models) {
    return std::make_unique<PowFinal>(models);
}

}  // namespace holdfast::sim
