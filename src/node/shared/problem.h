// What is wrong with a node, or with a member as that node sees it: a name with fields. The module
// `diagnosis` has the cause and the repair of each kind.
#pragma once

#include <string>
#include <vector>

#include "base/number.h"
#include "base/time.h"

namespace holdfast::node {

/// In the order of the table in diagnosis/diagnosis.cpp, which explains each.
enum class ProblemKind : uint8_t {
    // This node has stopped itself.
    stopped,
    wrong_state,
    unknown_rules,
    two_ledgers,
    // This node acknowledges no transactions.
    stopping,
    journal_hangs,
    starting,
    catching_up,
    blocks_unavailable,
    too_few_run,
    no_quorum,
    no_progress,
    journals_lost,
    no_miner,
    no_shared_ledger,
    not_ready,
    no_seat,
    given_up,
    awaits_seat,
    restored,
    leaving,
    removed,
    // This node may acknowledge transactions, and still needs its operator.
    overloaded,
    clock_wrong,
    disk_low,
    disk_filling,
    store_incomplete,
    store_replaced,
    must_rejoin,
    awaits_resend,
    awaits_restart,
    noted,
    backup_behind,
    backup_delays_certificates,
    backup_upkeep_failed,
    archive_unreadable,
    archive_at_risk,
    archive_held_up,
    // This node or another member is slow, in the order of consensus::SlowPart.
    slow_unknown,
    slow_disk,
    slow_execution,
    // A member is not in contact with this node.
    member_unreached,
    member_away,
    member_no_program,
    member_no_response,
    member_silent,
    member_stopped,
    member_disk_full,
    member_failed,
    member_old_program,
    member_other_ledger,
    member_other_recovery,
    // A member is connected, and does not vote.
    member_abstains,
    member_awaits_seat,
    member_cannot_sign,
    member_catching_up,
};

struct Problem {
    ProblemKind kind = ProblemKind::noted;
    std::string details = {};  ///< for people, in English; no code decides by it
    NodeId member = {};        ///< that it is about; null id: this node
    WallMillis since_ms = 0;   ///< 0: not known
    WallMillis until_ms = 0;   ///< the end of an absence that was announced; 0: none
    std::string error = {};    ///< the name of the error that has stopped this node
    uint64_t bytes = 0;        ///< of disk space to free; 0: not known
    /// The settings and the data folder on the machine that needs the repair. Empty: not known.
    std::string config = {}, data = {};
    /// For `two_ledgers`: the members that a recovery from this node's blocks gives up, and those
    /// whose journals it does not read. Both are empty if no recovery can keep the blocks.
    std::vector<NodeId> lost = {}, without_journal = {};
};

}  // namespace holdfast::node
