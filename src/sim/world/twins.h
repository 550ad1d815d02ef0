// A dishonest validator is two production nodes with one name and the same keys, each on its own
// machine. Some peers talk to one, some to the other, and dishonest members to their like.
// [Twins, Bano et al.]
#pragma once

#include "sim/world/machine.h"

namespace holdfast::sim {

/// Added to a second twin's name for its own address, which only other second twins use.
inline constexpr uint64_t twin_offset = 100;

/// The common address of both twins: each peer's traffic goes to the twin that it talks to.
class SharedTwinAddress final : public Socket {
  public:
    SharedTwinAddress(Machine& first, Machine& second) : first_(first), second_(second) {}
    [[nodiscard]] bool listening() const override { return first_.up() || second_.up(); }
    [[nodiscard]] bool knows(NodeId peer) const override { return of(peer).knows(peer); }
    void on_message(NodeId from, Buffer message) override {
        of(from).on_message(from, std::move(message));
    }
    void on_connected(NodeId peer, ConnectionId connection) override {
        of(peer).on_connected(peer, connection);
    }
    void on_dial_failed(NodeId peer) override { of(peer).on_dial_failed(peer); }
    void on_bytes(NodeId peer, ConnectionId connection, Buffer bytes) override {
        of(peer).on_bytes(peer, connection, std::move(bytes));
    }
    void on_writable(NodeId peer, ConnectionId connection) override {
        of(peer).on_writable(peer, connection);
    }
    void on_broken(NodeId peer, ConnectionId connection) override {
        of(peer).on_broken(peer, connection);
    }

  private:
    [[nodiscard]] Machine& of(NodeId peer) const {
        return first_.talks_to(peer) ? first_ : second_;
    }
    Machine& first_;
    Machine& second_;
};

/// The second twin's own address: its peers there have such addresses too.
class SecondTwinAddress final : public Socket {
  public:
    explicit SecondTwinAddress(Machine& second) : second_(second) {}
    [[nodiscard]] bool listening() const override { return second_.up(); }
    [[nodiscard]] bool knows(NodeId peer) const override { return second_.knows(name(peer)); }
    void on_message(NodeId from, Buffer message) override {
        second_.on_message(name(from), std::move(message));
    }
    void on_connected(NodeId peer, ConnectionId connection) override {
        second_.on_connected(name(peer), connection);
    }
    void on_dial_failed(NodeId peer) override { second_.on_dial_failed(name(peer)); }
    void on_bytes(NodeId peer, ConnectionId connection, Buffer bytes) override {
        second_.on_bytes(name(peer), connection, std::move(bytes));
    }
    void on_writable(NodeId peer, ConnectionId connection) override {
        second_.on_writable(name(peer), connection);
    }
    void on_broken(NodeId peer, ConnectionId connection) override {
        second_.on_broken(name(peer), connection);
    }

  private:
    static NodeId name(NodeId address) { return NodeId(address.value - twin_offset); }
    Machine& second_;
};

/// What a dishonest member has in addition to its first machine.
struct TwinSet {
    TwinSet(RunContext& context, Machine& first)
        : machine(context, first.id(), Machine::Twin::second),
          shared_address(first, machine),
          second_address(machine) {
        context.network.plug(first.id(), shared_address);
        context.network.plug(NodeId(first.id().value + twin_offset), second_address);
    }
    Machine machine;
    SharedTwinAddress shared_address;
    SecondTwinAddress second_address;
};

}  // namespace holdfast::sim
