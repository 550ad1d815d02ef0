// Random faults for a cluster in memory: what the random tests of all engines share. A failure is
// reported as a seed.
#pragma once

#include <set>

#include "base/random.h"
#include "consensus/testing/cluster.h"

namespace holdfast::consensus {

/// The seeds of a random test: HOLDFAST_SEED is the first, HOLDFAST_SEEDS their number.
struct Seeds {
    uint64_t first = 1;
    uint64_t count = 0;
};
/// From the environment; by default the first `count`.
Seeds seeds_or(uint64_t count);

class Storm {
  public:
    Storm(Family family, std::map<std::string, uint64_t, std::less<>> options, uint64_t seed)
        : random_(seed), cluster_(std::move(family), std::move(options), {}) {}

    [[nodiscard]] size_t blocks() const { return cluster_.history().size(); }
    [[nodiscard]] size_t losses() const { return losses_; }
    [[nodiscard]] size_t reads() const { return cluster_.reads_completed(); }
    [[nodiscard]] const std::vector<std::string>& problems() const { return cluster_.problems(); }

  protected:
    [[nodiscard]] NodeId some_node();
    /// Delivers, drops or repeats one of the oldest packets; links that are cut drop theirs.
    void move_packet();
    /// Lets the earliest timer expire.
    void ring_earliest();
    /// Answers a node's request for a payload; `may_be_empty` if the engine allows that.
    void supply_payload(NodeId id, bool may_be_empty);
    void crash_or_restart(NodeId id);
    /// Loses the journal, and perhaps the ledger; the node restarts at once.
    void lose_disk_of(NodeId id);
    /// All nodes crash, keep only what was synced, and restart.
    void lose_power();
    /// Cuts some or all of the node's links, one way or both.
    void cut_off(NodeId id);
    void read(NodeId id) { cluster_.read(id, ReadId(++reads_requested_)); }
    /// The node with the longest ledger.
    [[nodiscard]] NodeId longest();
    /// All nodes are up, disks and workers are fast, and no link is cut.
    void heal();
    /// Delivers up to `count` packets.
    void deliver_some(size_t count);

    Random random_;
    Cluster cluster_;
    std::set<std::pair<NodeId, NodeId>> cuts_;
    /// Machines that use another member's id and key. What is sent to that member reaches either or
    /// both.
    std::map<NodeId, NodeId> twins_;

  private:
    void deliver(size_t at);

    uint64_t payloads_ = 0;
    uint64_t reads_requested_ = 0;
    size_t losses_ = 0;
};

}  // namespace holdfast::consensus
