// The messages from and to the machines on which `holdfast recover` runs. Beyond what sessions
// allow, they can be lost, repeated and reordered. As in a session, two ends talk only if each
// knows the other, and ends of different instances exchange nothing but their greetings.
#pragma once

#include "sim/combined/site.h"

namespace holdfast::sim {

/// A command, as its peers see it.
class CommandSocket {
  public:
    virtual ~CommandSocket() = default;
    [[nodiscard]] virtual bool knows(NodeId peer) const = 0;
    virtual void on_message(NodeId from, const Buffer& message) = 0;
    virtual void on_greeting(NodeId from, ByteView recoveries) = 0;
};

class CommandNetwork final : public Checker {
  public:
    /// Both must outlive its use. The splits of the site's own network count here too.
    CommandNetwork(LedgerSite& site, Script& script);

    [[nodiscard]] std::string_view name() const override { return "commands"; }
    /// Passes on what running nodes send to commands.
    void on_send(NodeId from, NodeId to, ByteView message) override;

    /// Null: the command has ended.
    void plug(NodeId id, CommandSocket* command);
    void send(NodeId from, NodeId to, const Buffer& message);

    struct Faults {
        uint64_t lost_percent = 0, repeated_percent = 0;
        Duration delay_max = 2ms;
    };
    Faults faults;

  private:
    struct Plugged {
        CommandSocket* command = nullptr;
        Hash32 instance;
        Buffer greeting;
    };
    [[nodiscard]] bool knows(NodeId id, NodeId peer) const;
    [[nodiscard]] bool are_connected(NodeId from, NodeId to) const;
    [[nodiscard]] Hash32 instance_of(NodeId id) const;
    void deliver(NodeId from, NodeId to, const Hash32& instance, const Buffer& message);
    void greet(NodeId from, NodeId to);
    void exchange_greetings();

    LedgerSite& site_;
    Script& script_;
    std::map<NodeId, Plugged> commands_;
};

}  // namespace holdfast::sim
