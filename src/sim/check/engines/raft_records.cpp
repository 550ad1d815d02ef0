// A journal's records follow each other, and give exactly the log that the engine has in memory.
// Keeps the model that the other checkers of Raft read.
#include "sim/check/checkers.h"

namespace holdfast::sim {
namespace {

class RaftRecords final : public Checker {
  public:
    explicit RaftRecords(const Models& models) : raft_(models.raft) {}
    [[nodiscard]] std::string_view name() const override { return "raft-records"; }

    void on_start(NodeId node, const NodeStart& start) override {
        raft_->on_start(node, start);
        violated_all(raft_->take_problems());
    }
    void on_end(NodeId node, CrashCause /*why*/) override { raft_->on_end(node); }
    void on_input(NodeId node, const consensus::Input& input) override {
        raft_->on_input(node, input);
    }
    void on_effects(NodeId node, const consensus::Engine& engine,
                    std::span<const consensus::Effect> effects) override {
        raft_->on_effects(node, engine, effects);
        violated_all(raft_->take_problems());
    }
    void on_disk_synced(NodeId node, consensus::Token token) override {
        raft_->on_disk_synced(node, token);
    }

  private:
    std::shared_ptr<RaftModel> raft_;
};

}  // namespace

CheckerPtr make_raft_records(const Models& models) {
    return std::make_unique<RaftRecords>(models);
}

}  // namespace holdfast::sim
