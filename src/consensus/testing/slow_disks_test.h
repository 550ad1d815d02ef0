// A cluster in which time passes, and each sync of a disk takes a while. Messages take no time.
#pragma once

#include "base/random.h"
#include "consensus/testing/cluster.h"

namespace holdfast::consensus {

class SlowDisks {
  public:
    SlowDisks(const Family& family, uint64_t nodes, const TimingChanged& tuned, uint64_t seed = 0)
        : cluster_(family, {{"seed", seed}}, {}) {
        Members members;
        for (NodeId id(1); id.value <= nodes; ++id)
            members.voters.push_back({.id = id,
                                      .weight = 1,
                                      .voting_key = family.voting_key ? family.voting_key(id)
                                                                      : crypto::NodePublicKey{}});
        for (const Voter& voter : members.voters) {
            cluster_.add(voter.id, members);
            cluster_.machine(voter.id).disk_waits = true;
            cluster_.feed(voter.id, tuned);
        }
    }

    /// Whether a node delivers `count` more blocks before `within` is over.
    bool makes_blocks(size_t count, Duration within) {
        const size_t wanted = cluster_.history().size() + count;
        const Instant end = cluster_.now() + within;
        while (cluster_.history().size() < wanted && cluster_.now() < end) pass_a_moment();
        return cluster_.history().size() >= wanted;
    }
    void crash(NodeId id) {
        cluster_.crash(id);
        syncs_.erase(id);
    }
    /// The node that leads the newest view; 0: none.
    [[nodiscard]] NodeId leader() {
        std::pair<uint64_t, NodeId> newest;
        for (const auto& [id, machine] : cluster_.machines())
            if (machine.engine && machine.engine->status().role == "leader")
                newest = std::max(newest, {machine.engine->status().view, id});
        return newest.second;
    }
    [[nodiscard]] Cluster& cluster() { return cluster_; }

    Duration sync_time{};
    std::map<NodeId, Duration> own_sync_times;  ///< of nodes whose disks differ
    bool are_syncs_random = false;              ///< each takes between nothing and twice its time

  private:
    /// A sync covers the records that waited when it started.
    struct Sync {
        Instant started_at;
        size_t records = 0;
        int64_t percent = 100;  ///< of the usual time
    };

    void pass_a_moment() {
        cluster_.advance(1ms);
        for (auto& [id, machine] : cluster_.machines()) {
            if (!machine.engine) continue;
            if (machine.alarm && *machine.alarm <= cluster_.now()) cluster_.ring(id);
            if (const auto need = std::exchange(machine.need, std::nullopt))
                cluster_.feed(id, cluster_.payload_for(*need, std::to_string(++payloads_)));
            if (machine.writing.empty()) continue;
            const auto percent = static_cast<int64_t>(are_syncs_random ? random_.below(200) : 100);
            const Sync sync =
                syncs_.try_emplace(id, Sync{cluster_.now(), machine.writing.size(), percent})
                    .first->second;
            const auto own = own_sync_times.find(id);
            const Duration usual = own == own_sync_times.end() ? sync_time : own->second;
            if (cluster_.now() < sync.started_at + usual * sync.percent / 100) continue;
            syncs_.erase(id);
            cluster_.sync(id, sync.records);
            cluster_.respond(id);
        }
        while (!cluster_.packets().empty()) cluster_.deliver_packet(0);
    }

    Cluster cluster_;
    std::map<NodeId, Sync> syncs_;
    uint64_t payloads_ = 0;
    Random random_{1};
};

}  // namespace holdfast::consensus
