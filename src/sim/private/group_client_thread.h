// What app/private/private_network.cpp does on a thread of its own, as events of one machine:
// the node's messages go to its group client, and the group client's answers back to the node.
#pragma once

#include <memory>

#include "private/group/group_client.h"
#include "private/group/host.h"
#include "sim/private/inbox.h"

namespace holdfast::sim {

/// The world of the shared ledger, which may have another schedule than that of the private one.
struct SharedWorld {
    std::function<Machine&(NodeId)> machine;
    Schedule& schedule;
    std::function<bool()> is_healed;
    /// Runs `action` there, at this time of the private ledger's world.
    std::function<void(Duration now, const std::function<void()>& action)> visit;
    std::function<ledger::TransactionPtr(uint64_t payer, uint64_t nonce, const ContractCall&)> sign;
    /// Whether the node can still send that block, for its posts or only for its key posts.
    std::function<bool(const Machine&, uint64_t block, bool for_keys)> has_block;
};
SharedWorld world_of(Run& shared);

/// The shared ledger as the node of a private one reaches it: through one node there, which may be
/// down, behind, or cut off. Requests take time; posts may be late, lost or refused.
class SharedView final : public group::Host {
  public:
    struct Setup {
        SharedWorld shared;
        InboxHistory& history;
        Address inbox;
        uint64_t payer = 0;  ///< number of the account that pays
        /// Of the shared ledger, the member's own first. Its operator may change them.
        const std::vector<NodeId>& nodes;
        Random random;
        /// The time in the private ledger's world.
        std::function<Duration()> now;
        /// Whether a fault keeps this member from all other machines.
        std::function<bool()> is_cut_off;
        /// Called with each post before it is sent, and the newest block that the member has read.
        std::function<void(const Bytes& post, uint64_t newest)> sends;
        /// What a dishonest member sends instead; null for honest ones.
        std::function<Bytes(const Bytes& post)> forges;
        /// Some requests fail, and some posts are late or lost, as long as there are faults.
        bool has_faults = false;
    };
    explicit SharedView(Setup setup) : setup_(std::move(setup)) {}

    /// Asks the present node for a linearizable read. `newest(true)` needs one: it never waits.
    /// `done` gets whether it succeeded, and when; it may be called at once, later or never.
    using Confirmed = std::function<void(bool is_confirmed, Duration when)>;
    void confirm(const Confirmed& done);
    void set_confirmed(bool is_confirmed) { is_confirmed_ = is_confirmed; }
    /// How long the requests since the last call took.
    [[nodiscard]] Duration take_duration() { return std::exchange(took_, {}); }
    /// The timestamp of the newest block that was seen.
    [[nodiscard]] uint64_t newest_s() const { return newest_.time_s; }

    Result<group::SharedBlock> newest(bool surely) override;
    Result<std::optional<group::SharedBlock>> block(uint64_t number) override;
    Result<std::vector<group::Post>> posts(const group::TxPosition& after, uint64_t upto) override;
    Result<std::vector<group::Post>> key_posts(const group::TxPosition& after,
                                               uint64_t upto) override;
    Result<std::vector<group::SharedRecovery>> recoveries() override;
    Result<uint64_t> latest_time_s() override;
    [[nodiscard]] Address payer() const override { return account(setup_.payer); }
    Result<uint64_t> next_nonce() override;
    Result<uint64_t> final_nonce() override;
    Status send(uint64_t nonce, const Bytes& data) override;
    Result<size_t> post_bytes_max() override;

  private:
    [[nodiscard]] bool is_faulty_now() const {
        return setup_.has_faults && !setup_.shared.is_healed();
    }
    /// The first node that answers.
    Result<Machine*> reach();
    Status check_has(const Machine& node, uint64_t block, bool for_keys) const;
    Status submit(Machine& node, const ledger::TransactionPtr& post);

    Setup setup_;
    size_t used_ = 0;
    Duration took_{};
    bool is_confirmed_ = false;
    group::SharedBlock newest_;
    std::vector<group::SharedRecovery> recoveries_;  ///< of the node that named that block
};

/// For one boot of a node.
class GroupClientThread : public std::enable_shared_from_this<GroupClientThread> {
  public:
    /// `schedule`: of the private ledger.
    GroupClientThread(Schedule& schedule, Machine& machine, group::GroupClient::Setup client,
                      SharedView::Setup shared);

    /// The node sends this.
    void take(NodeId to, const Buffer& message);
    [[nodiscard]] group::GroupClient& client() { return client_; }

    /// The group client wants the node to stop. Empty: the node is notified.
    std::function<void(const Error&)> on_stop;
    std::function<void(const chain::Recoveries&)> on_restart;

  private:
    [[nodiscard]] Duration now() const;
    void at(Duration when, std::function<void(GroupClientThread&)> action);
    void wake(Duration after);
    void begin();
    void confirm();
    void work();
    void hand_over(Duration when, NodeId from, const Buffer& message);

    Schedule& schedule_;
    Machine& machine_;
    uint64_t boot_;
    SharedView shared_;
    group::GroupClient client_;

    std::vector<private_engine::ToShared> from_engine_;
    std::vector<Buffer> outgoing_;
    std::optional<Duration> next_;  ///< the next round
    Duration busy_until_{};
    bool is_waiting_ = false;  ///< for the shared ledger to confirm how far it is
    uint64_t query_ = 0;       ///< the last one of those
    bool has_reads_ = false;
};

}  // namespace holdfast::sim
