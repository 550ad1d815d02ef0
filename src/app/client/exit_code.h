// Exit codes, and the message for each error. docs/reference/errors.md has the same table, and a
// test compares them.
#pragma once

#include <span>

#include "base/result.h"

namespace holdfast::app {

enum class ExitCode : int {
    ok = 0,
    failed = 1,         ///< or a problem was found, for example a refused transaction
    not_checked = 2,    ///< `link audit` found no difference, but could not check everything
    bad_config = 3,     ///< wrong configuration, keys or genesis
    bad_data = 4,       ///< the data folder is missing, in use, damaged, or belongs to another node
    cannot_listen = 5,  ///< an address is in use, or does not belong to this machine
    stopped = 6,        ///< the node stopped itself to prevent damage
    conflict = 7,       ///< the --reference was used with other arguments
    unknown = 8,        ///< it is not known whether the action of this --reference happens
    usage = 64,         ///< wrong command line
    machine_failed = 70,  ///< no disk space, or no threads: a later start may succeed
    // Only `holdfast sim` uses these. Of the codes above, it uses only `ok` and `usage`.
    node_crashed = 1,
    rule_broken = 2,
    no_progress = 3,
};

/// What an error means to the operator, and what to do about it.
struct Advice {
    std::string_view name;  ///< of the Errc
    ExitCode exit;
    std::string_view meaning;
    std::string_view repair;
};
/// Null for an error without advice: its detail then contains the repair too.
const Advice* advice_on(Errc code);
std::span<const Advice> all_advice();
/// The usual repair, unless the error has one of its own.
std::string_view repair_for(const Advice& advice, const Error& error);

/// The text of an error as one line of limited length, which is safe to show.
std::string error_line(std::string_view text);
/// One line: what happened, what it means, what to do.
std::string explain(const Error& error);
ExitCode exit_of(const Error& error);
/// Prints the line on standard error, and returns the exit code.
ExitCode report(const Error& error);

}  // namespace holdfast::app
