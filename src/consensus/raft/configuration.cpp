// Configurations and checkpoints: look-up.
#include "consensus/raft/configuration.h"

namespace holdfast::raft {

const Seat* Configuration::find(NodeId id) const {
    return consensus::find_seat(voters, id);
}

const Seat* Configuration::find_outgoing(NodeId id) const {
    return consensus::find_seat(outgoing, id);
}

bool Configuration::seats(NodeId id, const SenderId& identity) const {
    const Seat* incoming = find(id);
    const Seat* leaving = find_outgoing(id);
    return (incoming != nullptr && matches_seat(*incoming, identity)) ||
           (leaving != nullptr && matches_seat(*leaving, identity));
}

Configuration Configuration::founding(const consensus::Members& members) {
    return {.epoch = members.epoch,
            .voters = consensus::founding_seats(members.voters),
            .outgoing = {}};
}

Checkpoint checkpoint_of(const consensus::Base& base) {
    if (auto checkpoint = decoded<Checkpoint>(base.checkpoint)) return *checkpoint;
    return {.index = Index{},
            .term = Term{},
            .position = base.applied,
            .configuration = Configuration::founding(base.members)};
}

}  // namespace holdfast::raft
