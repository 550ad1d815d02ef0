// The clients of a run. They send transfers until a node acknowledges them, and read. Requests come
// by a fixed schedule, whatever the answers. Clients never learn the result of one that times out.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <unordered_map>

#include "sim/plan/draw.h"
#include "sim/plan/fixture.h"
#include "sim/world/machine.h"

namespace holdfast::sim {

class Clients {
  public:
    using Machines = std::map<NodeId, std::unique_ptr<Machine>>;

    Clients(RunContext& context, Machines& machines) : context_(context), machines_(machines) {}

    void begin(const Operation& planned);
    /// A transfer whose client asks only one node, and just waits once that has admitted it.
    void begin_at_one_node(const Operation& planned);
    /// Staking, taking back, moving stake, and accusations without proof.
    void begin_stakes(const Operation& planned);
    /// More than half of the founding operators approve the call, one after another.
    void propose(const Bytes& call);
    /// A call of the validators contract by this member's operator alone.
    void call_alone(NodeId member, const Bytes& call);
    /// A call of any contract by the account with this number.
    void call(uint64_t caller, const ContractCall& call);
    /// The same of the links contract.
    void call_links(uint64_t caller, const Bytes& data);
    /// The number of this account's calls that no node has executed yet.
    [[nodiscard]] size_t waiting_of(uint64_t caller) const;
    /// The first operator sends the vote for the newest rules, with the approval of all.
    void vote_for_rules();
    /// The same for other parameters of the ledger.
    void vote_for_parameters();
    void on_executed(NodeId node, const ledger::Executed& executed);
    /// From now on, clients ask only these.
    void stay_with(std::vector<NodeId> nodes) { nodes_ = std::move(nodes); }
    /// With stakes, seats change, and no node must listen to one without a seat: as long as any of
    /// these can be asked, clients ask no other.
    void members_are(const chain::MemberSet& members);
    /// Sets how to find out whether a node has a seat, so that others must listen to it.
    void set_seated(std::function<bool(NodeId)> is_seated) { is_seated_ = std::move(is_seated); }
    /// Transfers not yet acknowledged.
    [[nodiscard]] size_t waiting() const { return waiting_.size(); }
    /// An operator's call is pending, which may change the members.
    [[nodiscard]] bool operators_wait() const;
    /// Describes the transfer that has waited longest.
    [[nodiscard]] std::string oldest() const;

    uint64_t acknowledged = 0, reads_completed = 0;

  private:
    struct Waiting {
        Call call;
        ledger::TransactionPtr transaction;
        NodeId queried;
        bool is_ours = true;  ///< else an operator's: not part of the clients' history
        uint64_t variant = 0, bid = 0;
        bool outbid = false;
        bool uses_one_node = false;
        bool avoids_resend = false;  ///< it asks another node only if this one may have lost it
        uint64_t admitted_in = 0;    ///< in this boot of the only node that it asks
        std::set<Hash32> rivals;     ///< others with this nonce: only one is executed
    };
    void send(Waiting waiting, NodeId first);
    void send(uint64_t account, uint64_t nonce, uint64_t variant, std::set<Hash32> rivals,
              NodeId first);
    void bid_more(const Hash32& hash);
    void send_excess(const Operation& operation);
    /// `caller` is the number of an account that belongs to no client.
    void send_call(uint64_t caller, const ContractCall& call, NodeId first);
    [[nodiscard]] std::vector<crypto::RecoverableSignature> all_approve(const Hash32& digest) const;
    /// The number of the account that operates this member.
    [[nodiscard]] uint64_t operator_of(NodeId member) const {
        return operator_number(context_.plan.first_of_operator(member));
    }
    void judge_lone_vote(const ledger::Executed& executed) const;
    void count_decisions(const ledger::Executed& executed);
    [[nodiscard]] ContractCall stake_call(const Operation& operation);
    [[nodiscard]] Bytes slander_of(NodeId candidate);
    [[nodiscard]] ledger::TransactionPtr made(uint64_t account, uint64_t nonce, uint64_t variant,
                                              uint64_t bid = 0) const;
    void send_request(const Hash32& hash, NodeId node);
    void send_request_at(NodeId node, Waiting& waiting);
    void read(uint64_t account, NodeId node);
    void complete_read(const Call& call, const Machine& machine, Height height);
    [[nodiscard]] Duration retry_timeout() const;
    void acknowledge(const Hash32& hash, Height height);
    [[nodiscard]] NodeId honest(NodeId node) const;
    [[nodiscard]] NodeId someone(Random& random) const;
    Random random(std::string_view what) { return draw(context_.plan.seed, what, ++draws_); }

    RunContext& context_;
    Machines& machines_;
    std::function<bool(NodeId)> is_seated_ = [](NodeId) { return false; };
    std::vector<NodeId> nodes_;    ///< empty: all
    std::vector<NodeId> members_;  ///< of the newest committee; empty: it does not matter
    std::map<uint64_t, uint64_t> next_nonce_;
    std::map<uint64_t, uint64_t> caller_nonce_;  ///< by number
    std::set<NodeId> bonded_;                    ///< candidates that are not founders
    bool has_book_ = false;                      ///< it is created, or will be soon
    Height head_;                                ///< the highest that any node executed
    std::unordered_map<Hash32, Waiting> waiting_;
    uint64_t decisions_ = 0;  ///< about parameters, up to the block `counted_`
    Height counted_;
    std::set<Bytes> lone_votes_;  ///< calls that only the first operator has approved
    uint64_t last_call_ = 0;
    uint64_t draws_ = 0;
};

}  // namespace holdfast::sim
