// How a command is declared, the options that several commands have, and JSON as the result.
//
//     auto options = std::make_shared<ExportArguments>();
//     CliCommand(app, "export", "Write state and history")
//         .runs(chosen, options, run_export)
//         .option("from", options->from, "Folder of a backup", opt::required, CLI::ExistingPath)
//         .json(options->json);
#pragma once

#include <memory>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "app/commands/commands.h"
#include "app/config/print.h"

namespace holdfast::app {

class Action;
struct Connection;
struct OperatorConnection;

/// The rules of an option. A validator of CLI11, such as CLI::Range, is a rule too.
namespace opt {

inline void required(CLI::Option& option) {
    option.required();
}
/// The help shows the value that the variable has now.
inline void shows_default(CLI::Option& option) {
    option.capture_default_str();
}
inline void comma_list(CLI::Option& option) {
    option.delimiter(',');
}
/// The other option must be declared first, here and for `excludes`.
inline auto needs(const char* other) {
    return [other](CLI::Option& option) { option.needs(other); };
}
inline auto excludes(const char* other) {
    return [other](CLI::Option& option) { option.excludes(other); };
}
/// `problem_with(value)` returns an empty text for a valid value.
inline CLI::Validator checked_by(std::function<std::string(std::string&)> problem_with) {
    return {std::move(problem_with), ""};
}

}  // namespace opt

/// Declares one command. It is only a handle: what it declares stays in the CLI::App. The help
/// lists the options in the order of the calls.
class CliCommand {
  public:
    /// A new command. It needs one of its verbs, unless `runs` is called before `verb`.
    CliCommand(CLI::App& parent, const char* name, const char* summary);
    /// For more options of a command that exists.
    explicit CliCommand(CLI::App& command) : app_(&command) {}

    CliCommand verb(const char* name, const char* summary);
    CLI::App& app() { return *app_; }

    /// If the command line names this command and none of its verbs, the program runs
    /// `act(*options)`. `after_parsing` comes first. It may complete the options, or refuse them by
    /// throwing a CLI::ParseError. The default for `Act` selects among functions of the same name.
    template <class Options, class Act = Result<ExitCode> (*)(const Options&)>
    CliCommand& runs(Run& chosen, const std::shared_ptr<Options>& options, Act act,
                     std::function<void(CLI::App&)> after_parsing = {}) {
        return runs(
            chosen, [options, act]() -> Result<ExitCode> { return act(*options); },
            std::move(after_parsing));
    }
    CliCommand& runs(Run& chosen, Run run, std::function<void(CLI::App&)> after_parsing = {});

    /// `runs` for a command that sends transactions: the program runs `act(*options, action)`, and
    /// gives one of the four answers. It adds --reference. See app/client/action.h.
    template <class Options, class Act = Result<ExitCode> (*)(const Options&, Action&)>
    CliCommand& sends(Run& chosen, const std::shared_ptr<Options>& options, Act act,
                      std::function<void(CLI::App&)> after_parsing = {}) {
        return sends(
            chosen,
            [options, act](Action& action) -> Result<ExitCode> { return act(*options, action); },
            std::move(after_parsing));
    }
    CliCommand& sends(Run& chosen, std::function<Result<ExitCode>(Action&)> act,
                      std::function<void(CLI::App&)> after_parsing = {});

    /// A bool makes it a flag. A name without dashes makes it a positional argument.
    template <class Value, class... Rules>
    CliCommand& option(const char* name, Value& value, const std::string& help,
                       const Rules&... rules) {
        [[maybe_unused]] CLI::Option* added = nullptr;
        if constexpr (std::is_same_v<Value, bool>)
            added = app_->add_flag(name, value, help);
        else
            added = app_->add_option(name, value, help);
        (follow(*added, rules), ...);
        return *this;
    }
    /// Calls `add(app, values...)`, for a function that declares several options.
    CliCommand& with(auto add, auto&... values) {
        add(*app_, values...);
        return *this;
    }

    // Options that several commands have.

    CliCommand& json(bool& is_json, const char* help = "Print JSON");
    /// See app/client/connection.h for these three.
    CliCommand& rpc(Connection& connection);
    CliCommand& rpc_or_cluster(Connection& connection);
    CliCommand& operator_listener(OperatorConnection& connection);
    CliCommand& wait_ms(uint64_t& wait, std::string_view awaited = "the receipt",
                        const auto&... rules) {
        return option("--wait-ms", wait, fmt::format("Milliseconds to wait for {}", awaited),
                      opt::shows_default, rules...);
    }
    /// `owner` is for example "an operator".
    CliCommand& key(std::string& source, std::string_view owner, const auto&... rules) {
        return option(
            "--key", source,
            fmt::format("Key of {}: a file, a PKCS#11 URI, 0x..., or dev:0 to dev:9", owner),
            rules...);
    }
    /// After `sends`: --key, or else --signer and --out for a key that stays offline. The command
    /// passes `source` to Action::signer. Unless `is_optional`, one of the two ways is required.
    CliCommand& key_or_signer(std::string& source, std::string_view owner,
                              bool is_optional = false);
    /// `node` is for example "the stopped node".
    CliCommand& config(std::string& file, std::string_view node, const auto&... rules) {
        return option("--config", file, fmt::format("config.toml of {}", node), rules...);
    }
    /// `node` is for example "the candidate".
    CliCommand& id(auto& number, std::string_view node, const auto&... rules) {
        return option("--id", number, fmt::format("Id of {}", node), rules...);
    }
    /// For verbs that need a quorum of operators.
    CliCommand& approvals(auto& typed) {
        return option("--key", typed.keys, "Key of an operator; repeat it for each operator",
                      opt::required)
            .option("--approval", typed.approvals,
                    "Approval that --print-approval printed for another operator; may be repeated")
            .option("--print-approval,--word", typed.prints_approval,
                    "Only print the approvals, for the operator who sends them");
    }
    /// --recipient, to write an encrypted file.
    CliCommand& recipients(std::vector<std::string>& values);
    /// Where a backup is, as the positional argument `name`, and --identity to decrypt it.
    CliCommand& backup_place(const char* name, std::string& place,
                             std::vector<std::string>& identities);
    /// --name, to choose one of several backups.
    CliCommand& backup_name(std::string& name);

  private:
    static void follow(CLI::Option& option, const auto& rule) {
        if constexpr (std::is_convertible_v<decltype(rule), const CLI::Validator&>)
            option.check(rule);
        else
            rule(option);
    }

    CLI::App* app_;
    bool is_runnable_ = false;
    struct Sending;
    std::shared_ptr<Sending> sending_;  ///< null before `sends`
};

/// Prints the value on one line, and returns `ok`, for commands that end with it.
ExitCode print_json(const boost::json::value& value);
/// Prints why the command line is wrong, and returns `usage`.
ExitCode refuse_option(std::string_view why);

}  // namespace holdfast::app
