// A block is final when a quorum of the members has signed it.
#pragma once

#include "node/finality/attestor.h"
#include "node/finality/finality.h"
#include "node/observers/feed.h"
#include "node/sync/sync.h"

namespace holdfast::node {

class CertifiedFinality final : public Finality {
  public:
    explicit CertifiedFinality(Parts parts);

    [[nodiscard]] consensus::Base base() override;
    void start() override;
    [[nodiscard]] bool accepts_from(NodeId from, const Message& message) const override;
    void on_message(NodeId from, Message& message) override;
    void on_neighbours() override;
    void on_backed_up(const BackupReach& reach) override { attestor_.on_backed_up(reach); }
    void on_catch_up(const consensus::CatchUp& wanted) override { sync_.on_catch_up(wanted); }
    void on_executed(PipelineItem& item) override;
    [[nodiscard]] bool is_busy(size_t done_elsewhere) const override;
    [[nodiscard]] std::string hold() const override;
    void on_tick() override;
    [[nodiscard]] std::optional<Instant> deadline() const override;
    [[nodiscard]] bool is_fetching() const override { return sync_.active(); }
    [[nodiscard]] bool is_far_behind() const override;
    [[nodiscard]] Height target() const override { return sync_.target(); }
    [[nodiscard]] std::string_view left_behind() const override { return sync_.left_behind(); }
    void describe(NodeStatus& status) const override;

  private:
    [[nodiscard]] bool is_done(Height delivered) const override {
        return delivered <= context_.head.number;
    }
    [[nodiscard]] Height keep_from(Height wanted) const override;
    void on_certified();
    void announce_members();
    void shorten_checkpoints();
    void on_jumped(const chain::Header& header, const chain::MemberSet& members);
    void on_caught_up();
    [[nodiscard]] Height head_for_engine() const;
    void log_if_outside() const;
    void poll_when_quiet();
    [[nodiscard]] uint64_t count_signers() const;
    [[nodiscard]] Duration stall_timeout() const;

    Attestor attestor_;
    Sync sync_;
    std::optional<Feed> feed_;  ///< of an observer
    /// The members after a change, or after an epoch. The engine learns of them when their block
    /// is certified.
    std::optional<consensus::MembersChanged> members_ahead_;
    bool may_flush_later_ = false;    ///< than the engine learns of them
    bool is_flushing_epoch_ = false;  ///< the blocks of an epoch that the engine has left
    bool is_shortening_ = false;      ///< a step is on the execution lane

    struct LastAttestation {
        Height height;
        Instant received_at;
    };
    std::map<NodeId, LastAttestation> attested_;  ///< by the members of a private ledger
};

}  // namespace holdfast::node
