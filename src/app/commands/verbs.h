// What the commands share: how the chosen one runs, their usual options, and JSON as the result.
#pragma once

#include <memory>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "app/commands/commands.h"
#include "app/config/print.h"

namespace holdfast::app {

/// Runs `act(*options)` if the command line names this command.
template <class Options>
void on_verb(CLI::App& command, Run& chosen, const std::shared_ptr<Options>& options,
             Result<ExitCode> (*act)(const std::type_identity_t<Options>&)) {
    command.callback(
        [options, act, &chosen] { chosen = [options, act] { return act(*options); }; });
}

/// For verbs that need a quorum of operators.
template <class Options>
void add_approval_options(CLI::App& verb, Options& options) {
    verb.add_option("--key", options.keys, "Key of an operator; repeat it for each operator")
        ->required();
    verb.add_option("--approval", options.approvals,
                    "Approval that --print-approval printed for another operator; may be repeated");
    verb.add_flag("--print-approval,--word", options.prints_approval,
                  "Only print the approvals, for the operator who sends them");
}

/// --key, which is required. `owner` is for example "an operator".
void add_key_option(CLI::App& command, std::string& key, const std::string& owner);
/// --wait-ms.
void add_wait_option(CLI::App& command, uint64_t& wait_ms);

/// --recipient, for encrypted files.
void add_recipient_option(CLI::App& command, std::vector<std::string>& recipients);
/// --identity, to read them.
void add_identity_option(CLI::App& command, std::vector<std::string>& files);

/// Prints the value on one line, and returns `ok`, for commands that end with it.
ExitCode print_json(const boost::json::value& value);
/// Prints why the command line is wrong, and returns `usage`.
ExitCode refuse_option(std::string_view why);

}  // namespace holdfast::app
