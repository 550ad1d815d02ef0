// Turns the problems of a node into causes and next commands. `status`, `doctor`, the console and
// the refusals of commands all print from here, so they cannot disagree.
#pragma once

#include "diagnosis/installation.h"
#include "diagnosis/problems.h"

namespace holdfast::diagnosis {

/// What a problem means for the node as a whole. The most urgent comes first.
enum class Finding : uint8_t {
    halted,    ///< this node has stopped by itself
    stopping,  ///< its operator stops it
    hanging,   ///< its disk hangs
    starting,
    behind,
    standstill,  ///< the members decide nothing
    overloaded,
    outsider,     ///< this node has no vote
    weakened,     ///< members are away, and the others keep working
    not_voting,   ///< members are connected but do not vote, and the others keep working
    clock,        ///< this machine's clock differs from those of the members
    disk,         ///< the disk is full soon
    member_disk,  ///< that of another member
    slow,         ///< members vote, but too late
    noted,        ///< anything else that the node reports
    well,
    // No problem has these two.
    observing,  ///< this node is an observer, and all that it sees is well
    ready,      ///< for a client that may know no more than this
};

enum class Health : uint8_t {
    good,
    warning,  ///< the node works, but the operator should look at it
    bad,      ///< it does not start, or does not take part
};
std::string_view to_string(Health health);

enum class Remedy : uint8_t {
    // Why no command can repair the problem.
    wait,        ///< it ends by itself
    decide,      ///< the repair depends on what only the operators know, or on their votes
    provide,     ///< it needs something from outside: a network, a machine, a newer program
    follow_up,   ///< it follows from other problems, which have their own rows
    free_space,  ///< only the operator knows which files can go; a command lists the largest
    look_there,  ///< the cause shows only on that member's machine; a command runs its doctor
    try_start,   ///< the member may be down or cut off; a command starts it, in case it is down
    // The commands that repair. For each row with one of them, a functional test runs the command.
    start,
    stop,
    rejoin,
    rejoin_without_store,
    rejoin_without_data,
    recover,
    plan_recovery,
    mine,
    set_clock,
    resend,
};

struct ProblemRow {
    ProblemKind kind;
    std::string_view name;  ///< in the API
    Finding finding;
    Health health;
    Remedy remedy;
    std::string_view cause, repair;  ///< in English; the console has their translations
};
std::span<const ProblemRow> problem_rows();
const ProblemRow& row_of(ProblemKind kind);
Finding finding_of(const Problem& problem);
bool has(std::span<const Problem> problems, ProblemKind kind);

/// One line of `doctor` or `status`.
struct Diagnosis {
    std::string subject;
    Health health = Health::good;
    std::string found;
    std::string repair = {};   ///< in words; empty if the health is good
    std::string command = {};  ///< the complete command for it; empty: the operator must do it
    std::string command_there = {};  ///< the same, for the machine of the member in `subject`
    std::string_view name = {};      ///< of the problem; empty for other checks of the doctor
};
/// One for each problem. `here`: what the caller knows of this node's own installation, if it runs
/// on that machine. Without it, the doctor takes the place of any command that stops the node.
/// A node that is not ready has a line that is `bad`, unless it only starts or catches up.
std::vector<Diagnosis> diagnose(std::span<const Problem> problems, const Installation& here = {},
                                bool is_ready = true);

/// One item of the console's list "What to do".
struct Step {
    std::string_view code;        ///< its texts are "step.CODE" and "step.CODE.more"
    std::vector<NodeId> members;  ///< that it is about
    std::string command;          ///< empty: none
    NodeId place;                 ///< the member on whose machine the command runs
    uint64_t bytes = 0;           ///< of disk space to free; 0: not known
};
/// The commands of `diagnose`, followed by what to try if they do not help.
std::vector<Step> steps_of(std::span<const Problem> problems, NodeId self);

}  // namespace holdfast::diagnosis
