// A model of Paxos for the checkers: what each journal has durably promised and accepted, and what
// is chosen by that. The checker `paxos-chosen` builds it from effects alone. Voters are journals,
// not machines.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "chain/genesis/genesis.h"
#include "consensus/engine.h"
#include "consensus/paxos/records.h"

namespace holdfast::sim {

class PaxosModel {
  public:
    explicit PaxosModel(const chain::Genesis& genesis);

    void on_start(NodeId node, const std::vector<consensus::JournalRecord>& records,
                  uint64_t incarnation);
    void on_end(NodeId node) { nodes_[node].writing.clear(); }
    void on_persist(NodeId node, const consensus::Persist& persist);
    void on_disk_synced(NodeId node, consensus::Token token);
    void on_message(NodeId from, ByteView bytes);
    void on_deliver(NodeId node, const consensus::Deliver& deliver);

    /// Broken rules since the last call: about promises, about chosen values, and about the order.
    struct Problems {
        std::vector<std::string> promise, chosen, order;
    };
    Problems problems;

  private:
    using AcceptorId = std::pair<NodeId, uint64_t>;
    using ValueHash = uint64_t;  ///< hash of a value, with everything in it
    struct HeldBallot {
        paxos::Ballot ballot;
        bool is_learned = false;  ///< known as chosen, from a ballot below the promised one
    };
    struct Acceptor {
        bool rejoined = false;
        paxos::Ballot promised;
        paxos::Ballot promise_sent;  ///< the highest that it promised in a message
        std::map<uint64_t, HeldBallot> accepted;
        uint64_t newest = 0;  ///< durable token
    };
    struct Node {
        AcceptorId acceptor_id;
        std::deque<std::pair<uint64_t, paxos::Record>> writing;
    };
    struct Payload {
        ValueHash data = 0;
        consensus::Origin origin;
    };

    void apply(const AcceptorId& acceptor_id, const paxos::Record& record, uint64_t token);
    void accepted(const AcceptorId& acceptor_id, const paxos::Acceptance& one);
    void find_chosen();
    void find_chosen(uint64_t slot);
    void on_promise(NodeId from, Acceptor& acceptor, const paxos::Ballot& ballot,
                    const paxos::Promise& promise);
    void on_accepted(NodeId from, Acceptor& acceptor, const paxos::Ballot& ballot,
                     const paxos::Accepted& accepted);
    [[nodiscard]] bool has(const Acceptor& acceptor, uint64_t slot,
                           const paxos::Ballot& ballot) const;
    [[nodiscard]] const paxos::Configuration& configuration_at(uint64_t slot) const {
        return std::prev(schedule_.upper_bound(slot))->second;
    }

    std::map<NodeId, Node> nodes_;
    std::map<AcceptorId, Acceptor> acceptors_;
    std::map<uint64_t, std::map<paxos::Ballot, std::set<AcceptorId>>> accepted_;
    std::map<std::pair<uint64_t, paxos::Ballot>, ValueHash> proposed_;
    std::map<ValueHash, paxos::Value> configurations_;
    std::map<ValueHash, Payload> values_;  ///< of payloads
    std::map<uint64_t, std::pair<paxos::Ballot, ValueHash>> chosen_;
    std::map<uint64_t, paxos::Configuration> schedule_;  ///< from which slot on
    uint64_t settled_ = 0;                               ///< chosen up to here, without a gap
    Height first_;                                       ///< the founding block
    std::vector<Payload> payloads_;                      ///< of those, by height
};

}  // namespace holdfast::sim
