// A machine counts as down while a command runs on it, so the sessions of nodes do not reach it.
#include "sim/recover/command_network.h"

#include "ledger/recovery/recoveries.h"

namespace holdfast::sim {

CommandNetwork::CommandNetwork(LedgerSite& site, Script& script) : site_(site), script_(script) {
    script_.every(700ms, [this] { exchange_greetings(); });
}

void CommandNetwork::plug(NodeId id, CommandSocket* command) {
    commands_.erase(id);
    if (command == nullptr) return;
    commands_[id] = {.command = command,
                     .instance = site_.instance_of(id),
                     .greeting = ledger::greeting(site_.machine(id).store_disk())};
}

bool CommandNetwork::knows(NodeId id, NodeId peer) const {
    const auto found = commands_.find(id);
    if (found != commands_.end()) return found->second.command->knows(peer);
    return site_.cluster().machines().contains(id) && site_.machine(id).knows(peer);
}

bool CommandNetwork::are_connected(NodeId from, NodeId to) const {
    return knows(from, to) && knows(to, from) &&
           site_.cluster().context().network.reaches(from, to);
}

Hash32 CommandNetwork::instance_of(NodeId id) const {
    const auto found = commands_.find(id);
    return found != commands_.end() ? found->second.instance : site_.instance_of(id);
}

void CommandNetwork::on_send(NodeId from, NodeId to, ByteView message) {
    if (commands_.contains(to)) send(from, to, make_buffer(to_bytes(message)));
}

void CommandNetwork::send(NodeId from, NodeId to, const Buffer& message) {
    Random& random = script_.random();
    if (!are_connected(from, to) || random.chance(faults.lost_percent, 100)) return;
    const auto arrive = [this, from, to, instance = instance_of(from), message] {
        deliver(from, to, instance, message);
    };
    script_.after(script_.a_while(100us, faults.delay_max), arrive);
    if (random.chance(faults.repeated_percent, 100)) script_.after(script_.a_while({}, 2s), arrive);
}

void CommandNetwork::deliver(NodeId from, NodeId to, const Hash32& instance,
                             const Buffer& message) {
    if (!knows(to, from) || instance_of(to) != instance) return;
    if (commands_.contains(to)) return commands_.at(to).command->on_message(from, message);
    site_.machine(to).on_message(from, message);
}

void CommandNetwork::greet(NodeId from, NodeId to) {
    if (from == to || !are_connected(from, to) || instance_of(from) == instance_of(to)) return;
    const Buffer greeting = commands_.contains(from)
                                ? commands_.at(from).greeting
                                : ledger::greeting(site_.machine(from).store_disk());
    if (!greeting) return;
    if (commands_.contains(to)) return commands_.at(to).command->on_greeting(from, *greeting);
    Machine& machine = site_.machine(to);
    machine.handle([&] { machine.node()->on_recovery_notice(from, *greeting); });
}

void CommandNetwork::exchange_greetings() {
    for (const auto& [from, one] : site_.cluster().machines())
        for (const auto& [to, other] : site_.cluster().machines())
            if (commands_.contains(from) || commands_.contains(to)) greet(from, to);
}

}  // namespace holdfast::sim
