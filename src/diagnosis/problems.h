// Finds all problems of a node: those that it has found in itself, and those that follow from its
// status and from what it knows of its peers.
#pragma once

#include <optional>
#include <span>

#include "chain/genesis/genesis.h"
#include "node/shared/machine_report.h"
#include "node/shared/public_status.h"

namespace holdfast::diagnosis {

using node::Problem;
using node::ProblemKind;

/// What this node knows of a peer, or of itself.
struct Contact {
    NodeId id;
    std::string last_error = {};   ///< why the last connection or attempt failed, for people
    bool has_no_listener = false;  ///< its machine refused that attempt
    Errc last_error_code = {};     ///< the name of that error; empty if it has none
    std::optional<node::MachineReport> machine_report = {};
    WallMillis received_ms = 0;       ///< when that report came
    WallMillis not_voting_since = 0;  ///< the first of its reports without a vote; 0: it votes
    bool is_connected = false;

    void take(node::MachineReport report, WallMillis now_ms);
    /// Null if the report is much older than `time`: it is then about an earlier run of that node.
    [[nodiscard]] const node::MachineReport* report_at(WallMillis time) const;
};
/// An empty one if nothing is known of that node.
const Contact& contact_of(NodeId id, std::span<const Contact> contacts);

/// Null unless it is a member in touch whose newest reports agree that it does not vote.
std::optional<node::NonVoter> as_non_voter(const Contact& contact, const node::NodeStatus& status);
/// Why the member is not in contact, as far as this node can know.
ProblemKind cause_of(const node::MissingMember& member, const node::NodeStatus& status,
                     const Contact& contact);
/// By the node's own rule: from here on, it does not use its clock for blocks.
bool is_clock_wrong(int64_t ahead_ms);

/// The most urgent comes first. `config`: the path of this node's settings; empty: not known.
std::vector<Problem> problems_of(const node::NodeStatus& status, std::span<const Contact> contacts,
                                 const std::string& config);

/// For a client that may know only the public status. Null: the node is ready.
std::optional<ProblemKind> problem_of(node::Availability availability);

/// What a node of release 0.3.0 or older has found in itself. It reports that only in the words of
/// `status.problem` and `status.agreement.note`.
std::vector<Problem> problems_in_text(const node::NodeStatus& status);
/// The name of the error that has stopped such a node. Its `problem` begins with that.
std::string_view error_in_text(std::string_view problem);
/// From an entry of such a node's holdfast_peers.
Contact contact_in_text(NodeId id, const std::string& last_error);

}  // namespace holdfast::diagnosis
