// Three observers of a ledger, with their operators and clients. One follows the members, one is
// dishonest, and the third follows one of these two. Rules:
//
//   observers   in the end, each honest one has the members' blocks, and forwards transactions.
//               A promoted one has its seat, and no member accepts a removed one
//   stale-read  an observer's linearizable read has all blocks that were executed before it
#pragma once

#include "sim/combined/operator_actions.h"
#include "sim/combined/site.h"

namespace holdfast::sim {

// An observer that lies and floods. It knows more than a real one could: all stores, and all
// messages between members. But it has only its own keys, and reaches only nodes that accept it.
//
//   believed   no honest node shows a height, term, time, checkpoint or recovery that it invented

class ByzantineObserver {
  public:
    /// Both must outlive it. The machine `self` runs an honest node, whose messages it changes.
    ByzantineObserver(NodeId self, LedgerSite& site, Script& script);
    ByzantineObserver(const ByzantineObserver&) = delete;
    ByzantineObserver& operator=(const ByzantineObserver&) = delete;

    void stop() { is_stopped_ = true; }

  private:
    [[nodiscard]] std::vector<Machine*> targets() const;
    void send(const Machine& to, const node::Message& message);
    void lie_to_all();
    void lie_to(Machine& target);
    void flood();
    void check(Machine& honest);

    void forge_height(Machine& target);
    void forge_block(Machine& target);
    void forge_snapshot(Machine& target);
    void forge_attestation(Machine& target);
    void forge_engine_message(Machine& target);
    void forge_gossip(Machine& target);
    void forge_clock(Machine& target);
    void forge_recovery(Machine& target);
    void copy_message(Machine& target);

    /// Null: nothing is sent.
    Buffer instead_of(const Buffer& own);
    void falsify(node::SyncBlock& block);
    [[nodiscard]] chain::Attestation attest(const chain::Header& header) const;

    NodeId self_;
    LedgerSite& site_;
    Script& script_;
    crypto::NodeKey key_;
    std::map<uint8_t, Buffer> copies_;  ///< the last message of each kind that a member has sent
    bool is_stopped_ = false;
};

class Observers {
  public:
    /// All must outlive it. No machine of the site has started yet.
    Observers(LedgerSite& site, OperatorActions& operator_actions, Script& script);
    Observers(const Observers&) = delete;
    Observers& operator=(const Observers&) = delete;

    /// Promotes or removes one.
    void change();
    /// What the event that has struck the members does to observers.
    void strike(Aspect event);
    /// An honest one follows the ledger.
    [[nodiscard]] bool are_in_effect() const;
    /// Checks them while the lies continue, and then shuts them down. It lets the script wait.
    void finish();

  private:
    struct Observer {
        NodeId id;
        bool has_stopped = false;
        Duration outdated_for{};               ///< admitted, but with discarded blocks
        Hash32 instance = {};                  ///< of its store, when it was last current
        std::set<std::string_view> seen = {};  ///< situations, which count once for each
    };
    void operate(Observer& observer);
    void watch(Observer& observer);
    void serve_client(NodeId id);
    void discard_data(Observer& observer);
    bool expects_stop(NodeId id, const Error& reason);
    void finish(Observer& observer);
    void count_once(Observer& observer, std::string_view situation);

    [[nodiscard]] bool is_admitted(NodeId id) const;
    [[nodiscard]] bool is_expected(NodeId id) const;
    [[nodiscard]] bool is_removed(NodeId id) const;
    /// It runs as an observer of the present instance, and is ready.
    [[nodiscard]] bool is_current(NodeId id) const;
    [[nodiscard]] bool has_discarded_blocks(NodeId id) const;

    LedgerSite& site_;
    OperatorActions& operator_actions_;
    Script& script_;
    NodeId direct_, chained_, dishonest_;
    std::array<Observer, observer_count> all_;
    ByzantineObserver byzantine_;
    bool is_finished_ = false;
};

}  // namespace holdfast::sim
