// The nodes of one ledger, for runs in which a whole ledger is lost (disasters.h, drill.h): all of
// them can restart from a backup, or recover after most are gone. What it signs needs free gas.
#pragma once

#include <functional>
#include <map>

#include "ledger/ledger_view.h"
#include "sim/plan/draw.h"
#include "sim/plan/observer.h"
#include "sim/world/machine.h"

namespace holdfast::sim {

class Cluster final : public RunView {
  public:
    Cluster(const Plan& plan, chain::Genesis genesis, Schedule& schedule);
    Cluster(const Cluster&) = delete;
    Cluster& operator=(const Cluster&) = delete;

    void add(std::unique_ptr<Checker> checker) { watch_.add(std::move(checker)); }
    void start();
    /// Those of the plan's spares too, which are not started.
    [[nodiscard]] const std::map<NodeId, std::unique_ptr<Machine>>& machines() const {
        return machines_;
    }
    [[nodiscard]] RunContext& context() { return context_; }
    [[nodiscard]] const Hash32& id() const { return context_.genesis_hash; }
    /// Genesis or the newest recovery, which members' signatures are bound to.
    [[nodiscard]] Hash32 instance() const;
    /// The state of one running node; null if the node that was asked is down.
    [[nodiscard]] std::optional<ledger::LedgerView> any_reader() { return connect()(); }
    /// The same of one node, whenever it is called.
    [[nodiscard]] std::function<std::optional<ledger::LedgerView>()> connect();

    /// The account's next transaction. Its nonce fits if all earlier ones are executed.
    [[nodiscard]] ledger::TransactionPtr sign(uint64_t account, const std::optional<Address>& to,
                                              const U256& value, Bytes data);
    using OnStatus = std::function<void(const Status&)>;
    /// Sends it to one node. `on_status`, which may be empty, is not called if that node is down.
    void send(const ledger::TransactionPtr& transaction, const OnStatus& on_status = {});
    /// What the account sent last was refused.
    void forget_sent(uint64_t account) { sent_.erase(account); }
    /// A call of the links contract, by this account or by a key that is used only once.
    void call_links(uint64_t account, Bytes data);
    void call_links(Bytes data);

    /// One node dies, and starts again later.
    void kill_one();
    /// Keeps a copy of a node's store.
    void back_up();
    /// All disks are lost, and every member starts from that copy.
    void restart_from_backup();
    /// Too many members are lost to decide anything, and the operators approve a recovery.
    void lose_quorum();
    /// The same with these members, all of which are down. Errors: those of node::plan_recovery,
    /// with nothing changed.
    Status recover(std::vector<NodeId> left, const std::vector<NodeId>& lost);
    /// Of all operators that the ledger can have.
    [[nodiscard]] std::vector<crypto::RecoverableSignature> approvals(std::string_view text) const;
    [[nodiscard]] size_t quorum_of(size_t members) const;
    /// How its engine finds payloads in the journals that are left.
    [[nodiscard]] consensus::Salvage salvage(const Hash32& instance) const;
    void step_clocks(std::chrono::milliseconds ahead);

    [[nodiscard]] ObserverList& watch() { return watch_; }
    [[nodiscard]] bool is_broken() const { return !watch_.violations().empty(); }

    // Stage
    [[nodiscard]] const Plan& plan() const override { return plan_; }
    [[nodiscard]] const chain::Genesis& genesis() const override { return genesis_; }
    [[nodiscard]] Duration now() const override { return schedule_.now(); }
    [[nodiscard]] std::vector<NodeId> nodes() const override { return members_; }
    [[nodiscard]] NodeView view(NodeId node) const override;

  private:
    void start_later(NodeId node);
    [[nodiscard]] Height head(NodeId node) const;
    [[nodiscard]] Result<node::RecoveryPlan> plan_recovery(const std::vector<NodeId>& left,
                                                           const std::vector<NodeId>& lost) const;

    const Plan plan_;
    const chain::Genesis genesis_;
    Random random_;
    Schedule& schedule_;
    Network network_;
    ObserverList watch_;
    RunContext context_;
    std::map<NodeId, std::unique_ptr<Machine>> machines_;
    std::vector<NodeId> members_;  ///< without those that are gone
    std::shared_ptr<env::MemoryStore> backup_;
    struct Sent {
        uint64_t next = 0;
        Duration at{};
    };
    std::map<uint64_t, Sent> sent_;  ///< by account
    uint64_t keys_used_ = 0;
};

}  // namespace holdfast::sim
