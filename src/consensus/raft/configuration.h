// The voters: one set of seats, or two during a change. [Raft §6]
#pragma once

#include <vector>

#include "consensus/raft/raft.h"
#include "consensus/seats.h"
#include "consensus/wire.h"

namespace holdfast::raft {

using consensus::counters;
using consensus::matches_seat;
using consensus::Seat;
using consensus::SenderId;
using consensus::voters_max;

struct Configuration {
    uint64_t epoch = 0;          ///< of the ledger's set that this one puts into force
    std::vector<Seat> voters;    ///< ascending
    std::vector<Seat> outgoing;  ///< not empty: joint, and a majority of each is needed

    [[nodiscard]] bool joint() const { return !outgoing.empty(); }
    /// Null if the node has no seat among the voters.
    [[nodiscard]] const Seat* find(NodeId id) const;
    [[nodiscard]] const Seat* find_outgoing(NodeId id) const;
    /// May this sender vote and campaign under either set?
    [[nodiscard]] bool seats(NodeId id, const SenderId& identity) const;
    bool operator==(const Configuration&) const = default;

    /// The founding set: no incarnation is known yet.
    static Configuration founding(const consensus::Members& members);
};

void fields(auto& codec, Like<Configuration> auto& it) {
    codec(it.epoch);
    consensus::seats(codec, it.voters);
    consensus::seats(codec, it.outgoing);
    codec.expect([&] { return !it.voters.empty(); });
}

/// The content of a configuration entry. Its leader knew that everything up to `committed` was
/// committed, including the block that decided on the membership. So a node with the entry may
/// execute that block and learn its peers, even without a leader.
struct Change {
    Configuration configuration;
    Index committed;
    bool operator==(const Change&) const = default;
};

void fields(auto& codec, Like<Change> auto& it) {
    codec(it.configuration, it.committed);
}

/// A place in the log, and the configuration there: stored with each block, and the start of a log.
struct Checkpoint {
    Index index;
    Term term;
    Height position;  ///< of the last payload at or before `index`
    Configuration configuration;
    bool operator==(const Checkpoint&) const = default;
};

void fields(auto& codec, Like<Checkpoint> auto& it) {
    codec(it.index, it.term, it.position, it.configuration);
}
/// Without a checkpoint, the log starts there with the present voters.
Checkpoint checkpoint_of(const consensus::Base& base);

}  // namespace holdfast::raft
