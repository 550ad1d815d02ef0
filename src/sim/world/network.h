// The virtual network: what happens to bytes between machines. Two kinds of traffic: bare messages,
// which may be lost, repeated, late and out of order; and connections as TCP gives them, in order
// and whole until they break. The plan decides which a run has.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <vector>

#include "base/bytes.h"
#include "base/random.h"
#include "sim/plan/plan.h"
#include "sim/world/schedule.h"

namespace holdfast::sim {

using ConnectionId = Ordinal<struct ConnectionTag>;

/// A machine as the network sees it: its kernel, which works also without a process.
class Socket {
  public:
    virtual ~Socket() = default;
    /// Whether a process listens.
    [[nodiscard]] virtual bool listening() const = 0;
    /// Whether it accepts this peer.
    [[nodiscard]] virtual bool knows(NodeId peer) const = 0;
    virtual void on_message(NodeId from, Buffer message) = 0;
    virtual void on_connected(NodeId peer, ConnectionId connection) = 0;
    virtual void on_dial_failed(NodeId peer) = 0;
    virtual void on_bytes(NodeId peer, ConnectionId connection, Buffer bytes) = 0;
    /// There is room to write again.
    virtual void on_writable(NodeId peer, ConnectionId connection) = 0;
    virtual void on_broken(NodeId peer, ConnectionId connection) = 0;
};

class Network {
  public:
    Network(const Plan& plan, Schedule& schedule) : plan_(plan), schedule_(schedule) {}

    void plug(NodeId node, Socket& socket) { sockets_[node] = &socket; }

    /// Spells are faults that last. When one ends, what waited for that is sent.
    void begin(const Fault& fault_period) { fault_periods_.push_back(fault_period); }
    void end(const Fault& fault_period);
    /// Ends all faults among these nodes. Links from and to other nodes stay as they are.
    void heal(const std::vector<NodeId>& among);
    /// Whether messages get from one to the other now.
    [[nodiscard]] bool reaches(NodeId from, NodeId to) const;

    /// Delivers recent messages to the fault's node again and again, while the fault lasts. False
    /// if there are none: connections never repeat.
    bool replay(const Fault& fault);

    void send(NodeId from, NodeId to, const Buffer& message);

    void dial(NodeId from, NodeId to);
    /// How many more bytes the connection accepts for now.
    [[nodiscard]] size_t writable_bytes(ConnectionId connection, NodeId from) const;
    void write(ConnectionId connection, NodeId from, const Buffer& bytes);
    /// An orderly close by one side. The other learns of it if the network allows.
    void close(ConnectionId connection, NodeId by);
    /// Drops all of a node's. With `silently`, no peer learns of it: the power has failed.
    void drop_connections(NodeId of, bool silently);

  private:
    struct Condition {
        bool blocked = false;  ///< does not get through
        bool clogged = false;  ///< waits
        uint64_t loss = 0, repeat = 0;
        uint64_t mean_us = 0;
        uint64_t bytes_per_ms = 0;  ///< 0: no limit
    };
    struct Direction {
        Duration last_arrival{};
        size_t under_way = 0;
        std::deque<Buffer> stalled;
    };
    struct Connection {
        NodeId dialer, acceptor;
        Direction forth, back;
        bool dialer_gone = false, acceptor_gone = false;
    };
    struct Waiting {
        NodeId from, to;
        Buffer message;
    };

    [[nodiscard]] Condition condition(NodeId from, NodeId to) const;
    Random random(NodeId from, NodeId to);
    Duration delay(const Condition& link, NodeId from, NodeId to, size_t bytes, Random& random);
    void at(Duration when, NodeId to, Schedule::Action action);
    void route_message(NodeId from, NodeId to, const Buffer& message);
    void arrive(NodeId from, NodeId to, const Buffer& message);
    void hand_over(NodeId from, NodeId to, const Buffer& message);
    void transmit(ConnectionId id, Connection& connection, NodeId from, const Buffer& bytes);
    void receive(ConnectionId id, NodeId from, NodeId to, const Buffer& bytes);
    void accept(NodeId from, NodeId to);
    void notify_broken(ConnectionId id, NodeId to, NodeId about);
    void let_go();

    const Plan& plan_;
    Schedule& schedule_;
    std::map<NodeId, Socket*> sockets_;
    std::vector<Fault> fault_periods_;
    /// Links that were not healed, with what the faults did to them.
    std::map<std::pair<NodeId, NodeId>, Condition> unhealed_;
    std::map<std::pair<NodeId, NodeId>, uint64_t> drawn_;
    std::map<std::pair<NodeId, NodeId>, Duration> busy_until_;
    std::map<ConnectionId, Connection> connections_;
    ConnectionId last_connection_;
    std::deque<Waiting> waiting_;
    std::map<std::pair<NodeId, NodeId>, std::deque<Buffer>> recent_;  ///< arrived, oldest first
    uint64_t messages_ = 0;
};

}  // namespace holdfast::sim
