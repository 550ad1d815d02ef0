// What a node reports about itself: one plain value, for the API, the metrics and the checkers.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "chain/members/member.h"
#include "chain/rule_set.h"
#include "consensus/engine.h"
#include "node/shared/problem.h"

namespace holdfast::node {

struct Counters {
    uint64_t transactions_admitted = 0, transactions_refused = 0, transactions_executed = 0;
    uint64_t signatures_recovered = 0, signatures_verified = 0, attestations_made = 0;
    uint64_t journal_syncs = 0, journal_records = 0, payloads_proposed = 0;
    uint64_t messages_received = 0, messages_refused = 0, blocks_synced = 0, snapshots_synced = 0;
    uint64_t conflicting_attestations = 0;
    uint64_t blocks_rolled_back = 0, hashes_tried = 0;
};

/// How long the journal's syncs have taken.
struct SyncTimes {
    static constexpr auto bounds_us =
        std::to_array<uint64_t>({250, 500, 1000, 2500, 5000, 10'000, 25'000, 50'000, 100'000,
                                 250'000, 500'000, 1'000'000, 2'500'000, 10'000'000});
    /// For each upper bound alone, and last for what is above all.
    std::array<uint64_t, bounds_us.size() + 1> counts{};
    uint64_t sum_us = 0;

    void add(Duration took);
};

enum class NodeState : uint8_t {
    running,
    syncing,  ///< fetching blocks or a snapshot from peers
    stopped,  ///< takes no part; `problem` has the reason and the repair
};

/// What an operator needs to know first.
enum class Phase : uint8_t {
    starting,
    syncing,
    serving,   ///< it acknowledges transactions, and no member is missing
    degraded,  ///< it needs an operator: see `problem`, `missing` and the clocks
    stopping,  ///< it no longer takes part
};
std::string_view to_string(Phase phase);

/// Of a ledger with proof of work.
struct WorkStatus {
    bool mines = false;
    uint64_t threads = 0, hashes_per_second = 0;
    uint64_t final_depth = 0;
    /// The chance that an attacker with so many per cent of all power ever rolls back a final
    /// block.
    std::vector<std::pair<uint64_t, double>> reversal;
};

/// The free space on the disk of the data folder.
struct FreeSpace {
    uint64_t free_bytes = 0;
    /// At the highest rate of the last day; null: not known, or the disk does not fill.
    std::optional<uint64_t> full_in_seconds;
};

/// The continuous backup. The program around the node makes it.
struct BackupStatus {
    /// How long the oldest transaction that the backup lacks has waited; zero: it lacks none.
    /// Null: not known, or the place has no complete backup yet.
    std::optional<Duration> lag;
    Height upto;                  ///< its newest certified block, if `lag` is known
    bool is_taking_base = false;  ///< it copies the whole store
    bool before_signing = false;
    std::string error;         ///< why new blocks do not reach the place; empty: they do
    std::string upkeep_error;  ///< why a later base, a check or a deletion has failed
};

/// A member that is not in contact with this node.
struct MissingMember {
    NodeId id;
    std::string endpoint;
    WallMillis since_ms = 0;
    bool is_connected = false;  ///< but silent
    uint64_t away_until = 0;    ///< in seconds, as its operator announced; 0: not announced
    /// The newest that its program knew when it last announced them; null: not known.
    std::optional<chain::RuleSet> known_rules = {};
};

/// Whether a member's node adds to a quorum, and if not, why. Machine reports send these numbers.
enum class Participation : uint8_t {
    votes,
    abstains,     ///< it has lost its journal, or a part of it
    awaits_seat,  ///< its engine does not count it yet
    cannot_sign,  ///< its signing device fails
    catching_up,
};
std::string_view to_string(Participation participation);

/// A member that is connected, and reports that it does not vote.
struct NonVoter {
    NodeId id;
    Participation cause = Participation::abstains;
    WallMillis since_ms = 0;
};

std::string_view to_string(consensus::SlowPart part);

/// A member that is in contact, and has been slow for some seconds. It may be this node.
struct Straggler {
    NodeId id;
    consensus::SlowPart part = consensus::SlowPart::unknown;
    WallMillis since_ms = 0;
};

/// Old blocks in pieces, as far as this node knows.
struct ArchiveStatus {
    uint64_t ranges = 0;
    Height upto;         ///< the last block in it
    uint64_t bytes = 0;  ///< of all these blocks, before they were cut
    uint64_t placement = 0;
    uint64_t needed = 0, pieces = 0;  ///< of the newest range: any so many of so many
    uint64_t files = 0;               ///< pieces here
    Height here_from;                 ///< blocks before this one are in the archive only
    uint64_t lacking = 0;             ///< ranges of which this node lacks a piece
    uint64_t at_risk = 0;             ///< ranges that the loss of one more node could destroy
    uint64_t out_of_reach = 0;        ///< ranges of which too few pieces are available now
    /// Any so many more members may be lost, and all ranges can still be read. Null: not counted
    /// yet.
    std::optional<uint64_t> may_lose = {};
    uint64_t suspected = 0;  ///< keepers that could not prove that they have a piece
    uint64_t unread = 0;     ///< ranges whose transactions are not found here yet
    uint64_t repaired = 0, damaged = 0;
    NodeId held_up_by;  ///< the member whose missing pieces keep blocks in this node's store
    bool lacks_capacity =
        false;  ///< blocks stay in it, since too few members have capacity for pieces
};

struct NodeStatus {
    NodeId self;
    std::string engine;
    NodeState state = NodeState::running;
    Phase phase = Phase::stopping;
    std::string problem;     ///< empty if none
    std::string stop_error;  ///< the name of the error that has stopped this node; empty if none
    /// What `problem` and the note of `agreement` say, by name. diagnosis/problems.h adds those
    /// that follow from the other fields.
    std::vector<Problem> problems;
    Duration uptime = Duration::max();  ///< the maximum: not known
    /// This node would acknowledge a transaction now; if not, `problem` has the reason.
    bool is_ready = true;
    bool has_quorum = true;         ///< as far as this node knows
    uint64_t members_in_touch = 0;  ///< itself included
    std::vector<MissingMember> missing;
    /// None of them is missing. The program around the node adds them, from machine reports.
    std::vector<NonVoter> not_voting;
    /// The program around the node adds them: node/shared/slowness.h.
    std::vector<Straggler> slow;
    bool can_sign = true;
    consensus::EngineStatus agreement;
    Height head;
    Hash32 head_hash;
    WallMillis head_time_ms = 0;
    WallMillis head_age_ms = 0;  ///< how old the data here may be
    int64_t clock_ahead_ms = 0;  ///< of the other members' clocks
    WallMillis clock_ms = 0;     ///< of this machine
    Duration round_trip{};       ///< to a quorum; time-outs follow it
    Height certified;
    Height sync_target;  ///< while syncing
    uint64_t pending_transactions = 0;
    uint64_t ready_transactions = 0;  ///< of them: no nonce before them is missing
    uint64_t pending_bytes = 0;
    uint64_t journal_bytes = 0;
    Duration journal_wait{};  ///< the age of the oldest record that is not synced; zero: none
    SyncTimes sync_times;
    bool is_member = true;
    bool is_observer = false;
    NodeId follows;  ///< where an observer gets its blocks; null id: nowhere
    chain::MemberSet members;
    std::vector<chain::Member> observers;  ///< all that the ledger admits
    std::vector<chain::Member> given_up;   ///< by a recovery; they get no blocks
    chain::RuleSet rules;                  ///< of the next block
    chain::RuleSet newest_rules;           ///< known here
    /// Known to peers, by their recent reports.
    std::vector<std::pair<NodeId, chain::RuleSet>> peers_know;
    std::optional<WorkStatus> work;
    ArchiveStatus archive;
    Counters counters;
    std::optional<FreeSpace> space;      ///< null: not known
    std::optional<BackupStatus> backup;  ///< null: the node makes none
    /// What it has refused recently, because it is overloaded.
    std::vector<std::string_view> sheds;
    /// Depth of each named queue, for the metrics.
    std::vector<std::pair<std::string_view, uint64_t>> queues;
};

/// Of this node, if it is a member.
Participation participation_of(const NodeStatus& status);

}  // namespace holdfast::node
