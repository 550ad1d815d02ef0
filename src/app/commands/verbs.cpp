// Options and output that many commands share.
#include "app/commands/verbs.h"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "app/client/action.h"
#include "app/client/connection.h"
#include "base/check.h"

namespace holdfast::app {

CliCommand::CliCommand(CLI::App& parent, const char* name, const char* summary)
    : app_(parent.add_subcommand(name, summary)) {}

CliCommand CliCommand::verb(const char* name, const char* summary) {
    app_->require_subcommand(is_runnable_ ? 0 : 1, 1);
    return {*app_, name, summary};
}

CliCommand& CliCommand::runs(Run& chosen, Run run, std::function<void(CLI::App&)> after_parsing) {
    app_->callback([&chosen, app = app_, run = std::move(run), after = std::move(after_parsing)] {
        if (!app->get_subcommands().empty()) return;
        if (after) after(*app);
        chosen = run;
    });
    is_runnable_ = true;
    return *this;
}

struct CliCommand::Sending {
    ActionOptions options;
    bool needs_signer = false;
};

CliCommand& CliCommand::sends(Run& chosen, std::function<Result<ExitCode>(Action&)> act,
                              std::function<void(CLI::App&)> after_parsing) {
    sending_ = std::make_shared<Sending>();
    // A script's unset variable would make all its actions the same one.
    const auto is_usable = opt::checked_by([](const std::string& text) -> std::string {
        if (text.empty()) return "it is empty";
        if (text.size() <= reference_bytes_max) return {};
        return fmt::format("it has more than {} bytes", reference_bytes_max);
    });
    option("--reference", sending_->options.reference,
           "Any text, such as an invoice's number: with the same one, the action happens only "
           "once (default: a random one)",
           is_usable);
    const auto complete = [sending = sending_, after = std::move(after_parsing)](CLI::App& given) {
        if (sending->needs_signer && given.count("--key") == 0 && given.count("--signer") == 0)
            throw CLI::RequiredError("--key");
        const CLI::Option* json = given.get_option_no_throw("--json");
        sending->options.is_json = json != nullptr && json->count() > 0;
        if (after) after(given);
    };
    const auto run = [sending = sending_, act = std::move(act)] {
        Action action(sending->options);
        return action.conclude(act(action));
    };
    return runs(chosen, run, complete);
}

CliCommand& CliCommand::key_or_signer(std::string& source, std::string_view owner,
                                      bool is_optional) {
    CHECK(sending_ != nullptr, "`sends` comes first");
    sending_->needs_signer = !is_optional;
    const auto not_empty =
        opt::checked_by([](const std::string& text) { return text.empty() ? "it is empty" : ""; });
    key(source, owner);
    option("--signer", sending_->options.signer,
           "Address of that account, if its key stays offline; --key is then only for reading",
           not_empty);
    option("--out", sending_->options.out,
           "With --signer: send nothing, and write this file for `holdfast offline sign`",
           not_empty, opt::needs("--signer"));
    app_->get_option("--signer")->needs("--out");
    return *this;
}

CliCommand& CliCommand::json(bool& is_json, const char* help) {
    return option("--json", is_json, help);
}

CliCommand& CliCommand::rpc(Connection& connection) {
    return with(add_rpc_option, connection);
}

CliCommand& CliCommand::rpc_or_cluster(Connection& connection) {
    return with(add_nodes_options, connection);
}

CliCommand& CliCommand::operator_listener(OperatorConnection& connection) {
    return with(add_operator_options, connection);
}

CliCommand& CliCommand::recipients(std::vector<std::string>& values) {
    return option(
        "--recipient", values,
        "Encrypt for this recipient: age1..., or a file with such lines; may be repeated");
}

CliCommand& CliCommand::backup_place(const char* name, std::string& place,
                                     std::vector<std::string>& identities) {
    option(name, place,
           "Folder of one backup or of several, s3://BUCKET/FOLDER, or an encrypted file",
           opt::required);
    return option("--identity", identities,
                  "File of `age-keygen`, if the backup is encrypted; may be repeated");
}

CliCommand& CliCommand::backup_name(std::string& name) {
    return option("--name", name, "Name of the backup (default: the newest)");
}

ExitCode print_json(const boost::json::value& value) {
    print_out("{}\n", boost::json::serialize(value));
    return ExitCode::ok;
}

ExitCode refuse_option(std::string_view why) {
    print_err("holdfast: {}\n", error_line(why));
    return ExitCode::usage;
}

}  // namespace holdfast::app
