// One boot of one node: the production node with its journal, sessions and lanes, with ports to the
// virtual world. Its kill switch ends it, and only what is on the machine's disk remains.
#pragma once

#include <list>

#include "base/retry.h"
#include "sim/world/machine.h"
#include "sim/world/miner.h"

namespace holdfast::sim {

class Process final : public env::Transport,
                      public env::Lanes,
                      public Workers,
                      public node::Events {
  public:
    Process(Machine& machine, uint64_t boot);
    ~Process() override;
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;

    /// Errors: those of node::Node::open.
    Status open();
    void idle();
    void tick();
    /// Sets the alarm for the earliest deadline.
    void rearm();
    void disarm() { armed_.reset(); }

    void receive_message(NodeId from, const Buffer& message);
    void on_connected(NodeId peer, ConnectionId connection);
    void on_dial_failed(NodeId peer);
    void on_bytes(NodeId peer, ConnectionId connection, ByteView bytes);
    void on_writable(NodeId peer, ConnectionId connection);
    void on_broken(NodeId peer, ConnectionId connection);

    [[nodiscard]] KillSwitch& kill_switch() { return kill_switch_; }
    [[nodiscard]] node::Node* node() { return node_.get(); }
    [[nodiscard]] const consensus::Engine* engine() const { return engine_; }
    [[nodiscard]] bool knows(NodeId peer) const { return links_.contains(peer); }
    [[nodiscard]] bool is_in_touch(NodeId peer) const;

    // env::Transport
    void send(NodeId to, env::Priority priority, Buffer message) override;
    [[nodiscard]] uint64_t bulk_bytes_from(NodeId peer) const override;
    // env::Lanes
    void run(env::Lane lane, std::function<void()> work, std::function<void()> done) override;
    Workers& workers() override { return *this; }
    /// In the order of the seed.
    void for_each(size_t count, const Part& part) override;
    // node::Events
    void on_block(const std::shared_ptr<const ledger::Executed>& executed) override;
    void on_rolled_back(const std::shared_ptr<const ledger::RolledBack>& taken) override;
    void on_peers(const node::PeerSet& peers) override;
    void on_stopped(const Error& reason) override;
    void on_turn(const chain::Recoveries& all, journal::JoinMode join_mode) override;
    void on_own_keys(const chain::Member& self) override;

  private:
    [[nodiscard]] Address fee_recipient(uint64_t seed) const;
    /// One peer's session and the connection that carries it.
    struct Link {
        session::Session session;
        Retry backoff;
        std::optional<ConnectionId> connection;
        Duration since{};
        bool calls = true;  ///< else the peer does
    };
    void set_peers(const node::PeerSet& peers);
    void dial_later(NodeId peer);
    void apply(NodeId peer, Link& link, session::Output output);
    void pump(NodeId peer, Link& link);
    [[nodiscard]] bool is_known_to_program(ByteView message) const;
    void dispatch(NodeId to, env::Priority priority, Buffer message);
    void lost(NodeId peer, Link& link);
    void report_neighbours();
    void count_alarm();
    // Moments for ambushes.
    void look_at_leader();
    void look_at_message(const Buffer& message) const;
    /// Checks whether an old program has reached the end of its rules.
    void look_at_rules();
    [[nodiscard]] std::unique_ptr<consensus::Engine> restore(
        const node::RestoreArguments& arguments) const;
    std::unique_ptr<consensus::Engine> make_engine(const node::RestoreArguments& arguments);
    [[nodiscard]] crypto::VotingKey voting_key(uint64_t number) const;
    Logger logger();
    /// The number of the voting key that the ledger names.
    [[nodiscard]] uint64_t named_key() const;

    Machine& machine_;
    RunContext& context_;
    uint64_t boot_;
    KillSwitch kill_switch_;
    journal::Journal journal_;
    session::Identity identity_;  ///< of the next session: each has an incarnation of its own
    std::map<NodeId, Link> links_;
    std::array<Duration, env::lane_count> lane_free_{};
    uint64_t splits_ = 0;  ///< calls of `for_each`
    struct Job {
        std::function<void()> work, done;
    };
    /// Not in the schedule: a job may hold a view of the store, which must end with the process.
    std::list<Job> jobs_;
    Miner miner_;
    std::optional<SelfishMiner> selfish_;
    std::vector<NodeId> neighbours_;  ///< as last reported to the node
    uint64_t messages_received_ = 0;  ///< messages received
    uint64_t key_ = 0;                ///< number of this boot's voting key
    NodeId leader_;                   ///< the last that its engine knew
    uint64_t leaders_ = 0;            ///< how often that changed
    const consensus::Engine* engine_ = nullptr;
    std::unique_ptr<node::Node> node_;
    std::optional<Duration> armed_;
    std::chrono::seconds alarm_second_{};
    unsigned alarms_ = 0;  ///< in that second
};

}  // namespace holdfast::sim
