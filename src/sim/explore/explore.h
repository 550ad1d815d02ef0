// Tries every schedule of the engines of a cluster, up to a bound. README.md explains the method.
#pragma once

#include <functional>

#include "base/result.h"
#include "sim/explore/exploration.h"

namespace holdfast::sim {

namespace errc {
inline constexpr Errc cannot_explore{"sim.cannot_explore"};
}  // namespace errc

inline constexpr uint64_t explored_members_max = 5;

/// Messages need no bound: each may be lost, late or repeated, any number of times.
struct EngineBounds {
    std::string engine = "raft";
    uint64_t members = 3;      ///< with bft: 4, and one of them is dishonest
    uint64_t views = 2;        ///< the highest term, round or view
    uint64_t proposals = 1;    ///< payloads in all; with bft, each leader has one, unless this is 0
    bool has_crashes = false;  ///< any number, at any moment
    /// Ledgers keep their blocks in a crash, or some of them, and copy blocks from each other.
    bool has_stores = false;
    /// A member takes inputs while so many records wait for its disk.
    uint64_t slow_writes = 0;
    /// With bft: votes also arrive one by one, not only in certificates.
    bool single_votes = false;
    /// With bft: a proposal or certificate arrives at most so many views early.
    uint64_t views_ahead = 8;
    /// Checks only safety, and takes for granted that a view of Raft or Paxos has one leader. Then
    /// far fewer states are needed.
    bool is_safety_only = false;
    uint64_t part_states_max = 10'000'000;  ///< of single members; each needs about 1 kB
    uint64_t members_kept_max = 200'000;    ///< each needs up to 20 kB; others are made again
};

/// Calls `progress` now and then, unless it is null. Errors: errc::cannot_explore.
Result<Exploration> explore_engine(const EngineBounds& bounds,
                                   const std::function<void(const Exploration&)>& progress = {});

}  // namespace holdfast::sim
