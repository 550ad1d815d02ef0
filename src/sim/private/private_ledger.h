// A private ledger in the simulator: its world with production nodes, and for each of them a group
// client (src/private/group) that meets the others on the shared ledger only.
#pragma once

#include "sim/private/group_client_thread.h"
#include "sim/private/secrecy.h"

namespace holdfast::sim {

class PrivateLedger final : public ExternalWorld {
  public:
    struct Setup {
        uint64_t number = 0;  ///< from 1 on
        Plan plan;
        Run& shared;
        InboxHistory& history;
        std::shared_ptr<Secrets> secrets;
        RunOptions options;
    };
    explicit PrivateLedger(Setup setup);
    ~PrivateLedger() override;
    PrivateLedger(const PrivateLedger&) = delete;
    PrivateLedger& operator=(const PrivateLedger&) = delete;

    [[nodiscard]] Run& run() { return *run_; }

    // Outside
    void complete(chain::Genesis& genesis) override;
    std::unique_ptr<FaultAtlas> make_atlas(const FaultAtlas::Machines& machines) override;
    [[nodiscard]] bool takes_messages() const override { return true; }
    void take(Machine& from, NodeId to, const Buffer& message) override;
    [[nodiscard]] bool may_heal() const override { return setup_.shared.is_outlasting(); }
    [[nodiscard]] Duration progress_timeout() const override;

  private:
    struct Boot {
        uint64_t number = 0;
        std::shared_ptr<GroupClientThread> thread;
    };
    [[nodiscard]] std::shared_ptr<GroupClientThread> start_client(Machine& machine);
    [[nodiscard]] SharedView::Setup view_of(NodeId member);
    void send_garbage(const Machine& forger, Buffer& encoded_message) const;
    [[nodiscard]] Bytes with_wrong_box(Bytes post);

    void look();
    void choose_hosts(NodeId member);
    void found();
    void lose_everything();
    void bring_back();

    Setup setup_;
    Random random_;
    std::unique_ptr<Run> run_;
    std::shared_ptr<InboxReading> reading_;
    InsideSecrecy* secrecy_ = nullptr;
    std::map<NodeId, Boot> clients_;
    /// For each member, the nodes of the shared ledger that its configuration names.
    std::map<NodeId, std::vector<NodeId>> hosts_;
    bool are_hosts_well_ = false;
    std::optional<NodeId> forger_;  ///< it attests blocks that are not there
    std::optional<NodeId> cheat_;   ///< half of its group keys differ between the receivers

    std::optional<SharedView> founder_;
    Duration next_founding_at_{};
    /// At the end, all disks are lost, and this member brings everything back.
    std::optional<NodeId> survivor_;
    Height lost_at_;
    Duration lost_since_{};
    bool is_back_ = false;
};

}  // namespace holdfast::sim
