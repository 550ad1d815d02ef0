// With proof of work: blocks can be rolled back, become final at a certain depth, and have no
// signatures.
#pragma once

#include "node/finality/finality.h"
#include "node/sync/work_sync.h"

namespace holdfast::node {

class WorkFinality final : public Finality {
  public:
    explicit WorkFinality(Parts parts);

    [[nodiscard]] consensus::Base base() override;
    [[nodiscard]] bool accepts_from(NodeId from, const Message& message) const override;
    void on_message(NodeId from, Message& message) override;
    void on_neighbours() override;
    void on_catch_up(const consensus::CatchUp& wanted) override { work_sync_.on_catch_up(wanted); }
    void on_final(Height upto) override { parts_.pipeline.finalize_upto(upto); }
    void on_seal(const consensus::Seal& effect) override;
    void on_cancel(consensus::RequestId request_id) override;
    bool may_check(const consensus::Check& effect) override;
    void on_executed(PipelineItem& item) override;
    [[nodiscard]] bool is_busy(size_t /*done_elsewhere*/) const override { return !is_level(); }
    Status set_mining(bool on) override;
    void on_tick() override { work_sync_.on_tick(); }
    [[nodiscard]] std::optional<Instant> deadline() const override { return work_sync_.deadline(); }
    [[nodiscard]] bool is_fetching() const override { return work_sync_.active(); }
    [[nodiscard]] Height target() const override { return work_sync_.target(); }
    [[nodiscard]] std::string_view left_behind() const override;
    void describe(NodeStatus& status) const override;

  private:
    /// A height alone is not enough: another block may replace the one there.
    [[nodiscard]] bool is_done(Height /*delivered*/) const override { return is_level(); }
    [[nodiscard]] bool is_level() const;
    /// All blocks that may be rolled back must stay, however many they are.
    [[nodiscard]] Height keep_from(Height wanted) const override {
        return std::min(wanted, context_.reader().final());
    }
    void on_level();
    void on_block(PipelineItem& item);
    void on_rolled_back(PipelineItem& item);
    [[nodiscard]] std::vector<Bytes> earlier_checkpoints() const;
    void resume_engine();

    WorkSync work_sync_;
    std::optional<consensus::Check> check_waits_;  ///< until the ledger is level
    consensus::RequestId sealing_;                 ///< the search in progress
};

}  // namespace holdfast::node
