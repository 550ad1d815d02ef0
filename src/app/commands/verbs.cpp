// Options and output that many commands share.
#include "app/commands/verbs.h"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "app/client/connection.h"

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
