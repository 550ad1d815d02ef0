// A dishonest validator is two production nodes with one name and the same keys, each on its own
// machine. Some peers talk to one, some to the other, and dishonest members to their like.
// [Twins, Bano et al.]
#pragma once

#include "sim/world/machine.h"

namespace holdfast::sim {

/// Added to a second twin's name for its own address, which only other second twins use.
inline constexpr uint64_t twin_offset = 100;

/// An address of twins: each peer's traffic goes to the twin that it talks to. The address of a
/// peer there is its name plus `offset`.
class TwinAddress final : public Socket {
  public:
    TwinAddress(Machine& first, Machine& second, uint64_t offset)
        : first_(first), second_(second), offset_(offset) {}
    [[nodiscard]] bool listening() const override { return first_.up() || second_.up(); }
    [[nodiscard]] bool knows(NodeId peer) const override { return of(peer).knows(peer - offset_); }
    void on_message(NodeId from, Buffer message) override {
        of(from).on_message(from - offset_, std::move(message));
    }
    void on_connected(NodeId peer, ConnectionId connection) override {
        of(peer).on_connected(peer - offset_, connection);
    }
    void on_dial_failed(NodeId peer) override { of(peer).on_dial_failed(peer - offset_); }
    void on_bytes(NodeId peer, ConnectionId connection, Buffer bytes) override {
        of(peer).on_bytes(peer - offset_, connection, std::move(bytes));
    }
    void on_writable(NodeId peer, ConnectionId connection) override {
        of(peer).on_writable(peer - offset_, connection);
    }
    void on_broken(NodeId peer, ConnectionId connection) override {
        of(peer).on_broken(peer - offset_, connection);
    }

  private:
    [[nodiscard]] Machine& of(NodeId peer) const {
        return first_.talks_to(peer - offset_) ? first_ : second_;
    }
    Machine& first_;
    Machine& second_;
    uint64_t offset_;
};

/// What a dishonest member has in addition to its first machine.
struct TwinSet {
    TwinSet(RunContext& context, Machine& first)
        : machine(context, first.id(), Machine::Twin::second),
          shared_address(first, machine, 0),
          second_address(machine, machine, twin_offset) {
        context.network.plug(first.id(), shared_address);
        context.network.plug(NodeId(first.id().value + twin_offset), second_address);
    }
    Machine machine;
    TwinAddress shared_address;  ///< of both twins
    TwinAddress second_address;  ///< the second twin's own: its peers there have such addresses too
};

}  // namespace holdfast::sim
