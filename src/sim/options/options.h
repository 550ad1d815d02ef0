// What a user can choose about a simulation, with defaults and limits. Only values, so that a
// program without the simulator can list and check them.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"
#include "chain/rule_set.h"

namespace holdfast::sim {

/// Which classes of faults a plan has.
inline constexpr std::array<std::string_view, 9> profiles{
    "swarm", "none", "network", "crash", "disk", "damage", "clock", "membership", "all"};
inline constexpr uint64_t linked_ledgers_max = 3, private_ledgers_max = 2;

struct PlanOptions {
    std::string engine = "raft", profile = "swarm";
    uint64_t nodes = 3, seed = 1;
    Duration duration{60'000'000};
    uint64_t load_per_second = 10;
    /// Number of dishonest members. If it is drawn, they have less than a third of the weight.
    std::optional<uint64_t> byzantine;
    std::string policy;                  ///< of bft: poa, pos, dpos; empty: drawn
    std::optional<uint64_t> weight_max;  ///< drawn if not set
    bool may_move_in = true;  ///< off for runs with several ledgers, whose models count from 0
};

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

namespace payments {
inline constexpr size_t ledgers_min = 2, ledgers_max = 3, bundles_max = 2;
}

struct PaymentBounds {
    /// All scenarios with at most so many are explored.
    uint64_t ledgers = 2;
    uint64_t bundles = 1;
    uint64_t states_max = 50'000'000;  ///< of one scenario; a state takes some 40 bytes
    chain::RuleSet rules = chain::newest_rules;
};

}  // namespace holdfast::sim
