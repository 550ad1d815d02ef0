// Journals of Byzantine agreement can be read, and their tokens only grow. Keeps the model that the
// other checkers read.
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

class BftRecords final : public Checker {
  public:
    explicit BftRecords(const Models& models) : bft_(models.bft) {}
    [[nodiscard]] std::string_view name() const override { return "bft-records"; }

    void on_start(NodeId node, const NodeStart& start) override {
        bft_->on_start(node, start.records);
        violated_all(bft_->take_problems());
    }
    void on_effects(NodeId node, const consensus::Engine& /*engine*/,
                    std::span<const consensus::Effect> effects) override {
        bft_->on_effects(node, effects);
        violated_all(bft_->take_problems());
    }
    void on_disk_synced(NodeId node, consensus::Token token) override {
        bft_->on_disk_synced(node, token);
    }
    void on_send(NodeId /*from*/, NodeId /*to*/, ByteView message) override {
        bft_->on_send(message);
    }
    void on_lie(NodeId /*from*/, NodeId /*to*/, ByteView message) override {
        bft_->on_send(message);
    }
    void on_block(NodeId /*node*/, const ledger::Executed& executed) override {
        bft_->on_block(executed);
    }

  private:
    std::shared_ptr<BftModel> bft_;
};

}  // namespace

CheckerPtr make_bft_records(const Models& models) {
    return std::make_unique<BftRecords>(models);
}

}  // namespace holdfast::sim
