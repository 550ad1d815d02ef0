// One ledger of a run: its machines, its clients' way to them, and the events that strike them.
// A member's machine that is down is started again, as by a service manager.
#pragma once

#include <set>

#include "sim/combined/founding.h"
#include "sim/combined/script.h"
#include "sim/plan/fixture.h"
#include "sim/run/cluster.h"
#include "sim/run/deliveries.h"

namespace holdfast::sim {

class LedgerSite {
  public:
    LedgerSite(LedgerSpec founded, Script& script);
    LedgerSite(const LedgerSite&) = delete;
    LedgerSite& operator=(const LedgerSite&) = delete;
    void start();

    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] const Hash32& id() const { return cluster_.id(); }
    [[nodiscard]] const Plan& plan() const { return cluster_.plan(); }
    [[nodiscard]] const chain::Genesis& genesis() const { return cluster_.genesis(); }
    [[nodiscard]] bool uses(Aspect feature) const { return features_.has(feature); }
    [[nodiscard]] Cluster& cluster() { return cluster_; }
    [[nodiscard]] Machine& machine(NodeId id) const { return *cluster_.machines().at(id); }
    /// The asset that its accounts have as their balance.
    [[nodiscard]] Hash32 money() const;

    /// The store with the newest block. No result may be kept while the script waits.
    [[nodiscard]] ledger::LedgerView newest() const;
    [[nodiscard]] NodeId newest_node() const;
    [[nodiscard]] std::vector<NodeId> members() const;
    [[nodiscard]] chain::RuleSet rules() const;
    [[nodiscard]] bool has_gone_back() const;
    /// Genesis, or the newest recovery that this node's store knows.
    [[nodiscard]] Hash32 instance_of(NodeId node) const;
    [[nodiscard]] Hash32 instance() const { return instance_of(newest_node()); }
    /// It keeps this machine running: that of a present, former or invited member.
    [[nodiscard]] bool runs(NodeId id) const { return running_.contains(id); }
    /// All members run, and can vote.
    [[nodiscard]] bool is_well() const;
    /// Each node's state, for a violation.
    [[nodiscard]] std::string picture() const;

    /// A member that answers clients. Null: none does.
    [[nodiscard]] Machine* any_server();
    /// Through `via`, or any server. Nothing tells whether it is executed.
    void send(uint64_t account, const ContractCall& call, Machine* via = nullptr);
    void call_links(uint64_t account, Bytes data);
    /// From a relayer's account.
    void relay(const ContractCall& call, Machine* via = nullptr);
    void call_links(Bytes data, Machine* via = nullptr);
    /// Offers twice the base fee that `reader` has.
    [[nodiscard]] ledger::TransactionPtr sign(uint64_t account, uint64_t nonce,
                                              const ContractCall& call,
                                              const ledger::LedgerView& reader) const;
    void submit(const ledger::TransactionPtr& transaction, Machine* via = nullptr);

    /// Starts a spare machine.
    void invite(NodeId id);
    void stop(NodeId id, CrashCause why, Duration down);
    void lose_disk(NodeId id);
    /// Whether the others can do without what this member has promised.
    [[nodiscard]] bool can_spare(NodeId id) const;
    /// It deletes no blocks, and must not be lost: private ledgers, backups and the moves of open
    /// bundles need them.
    static constexpr NodeId keeper{1};
    [[nodiscard]] bool has_keeper() const;
    using Backup = std::shared_ptr<env::MemoryStore>;
    /// Null: no node could make one now.
    [[nodiscard]] Backup back_up();
    void restart_from(const Backup& backup);
    /// Of the members, only these are left. False: nothing could be planned, and all return.
    bool recover_with(const std::vector<NodeId>& left);
    /// Up to here, the disks of those members had each block. Zero after a restart.
    [[nodiscard]] Height must_stay() const { return must_stay_; }

    /// No recovery or restart has discarded a certified block, or can have: tails.h.
    bool has_all_certified = false;
    /// Machines of other organisations, which a restart or recovery leaves as they are.
    std::set<NodeId> keeping_disks;
    /// Not for an observer that has yet to learn of a restart or recovery.
    std::vector<std::function<void(NodeId, const ledger::Executed&)>> on_block;
    /// The operators have approved that all later blocks are discarded.
    std::vector<std::function<void(Height last)>> on_going_back;
    std::function<bool(NodeId)> may_start = [](NodeId) { return true; };
    std::function<bool(NodeId)> serves = [](NodeId) { return true; };

  private:
    void start_members();
    /// All machines are down. Those that do not continue lose their disks.
    void continue_with(const std::vector<NodeId>& ids, Height last);
    [[nodiscard]] Height newest_on_disks(const std::vector<NodeId>& ids) const;
    [[nodiscard]] uint64_t nonce_at(const Machine& node, uint64_t account);

    std::string name_;
    RunCoverage features_;
    Script& script_;
    Cluster cluster_;
    const Deliveries* deliveries_ = nullptr;
    Height must_stay_;
    std::map<NodeId, Duration> running_;  ///< or about to, from that time on
    struct Waiting {
        uint64_t nonce = 0;
        Duration since{};
    };
    std::map<uint64_t, Waiting> waiting_;  ///< each account's first transaction in a pool
    uint64_t calls_ = 0;
};

}  // namespace holdfast::sim
