// holdfast: one program for nodes, operators and auditors. This file lists the commands. Each is in
// src/app/commands/*_command.cpp.
#include <csignal>
#include <exception>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "app/client/command_key.h"
#include "app/client/https_caller.h"
#include "app/client/json_at.h"
#include "app/client/version.h"
#include "app/commands/commands.h"
#include "app/commands/console_command.h"
#include "app/commands/contract_command.h"
#include "app/commands/help_text.h"
#include "app/commands/repeated_options.h"
#include "app/commands/rights_command.h"
#include "app/commands/suggestion.h"

namespace {

using holdfast::app::ExitCode;

int run(int argc, char** argv) {
    CLI::App app("Holdfast: an Ethereum-compatible, fault-tolerant ledger for consortia.",
                 "holdfast");
    app.formatter(holdfast::app::help_formatter());
    app.require_subcommand(1);
    app.set_version_flag("--version", holdfast::app::version_line);
    holdfast::app::Run chosen;

    holdfast::app::add_init_command(app, chosen);
    holdfast::app::add_node_command(app, chosen);
    holdfast::app::add_status_command(app, chosen);
    holdfast::app::add_transfer_command(app, chosen);
    holdfast::app::add_ask_commands(app, chosen);
    holdfast::app::add_member_command(app, chosen);
    holdfast::app::add_stake_command(app, chosen);
    holdfast::app::add_link_command(app, chosen);
    holdfast::app::add_private_command(app, chosen);
    holdfast::app::add_rights_command(app, chosen);
    holdfast::app::add_pass_command(app, chosen);
    holdfast::app::add_rules_command(app, chosen);
    holdfast::app::add_parameters_command(app, chosen);
    holdfast::app::add_mine_command(app, chosen);
    holdfast::app::add_backup_command(app, chosen);
    holdfast::app::add_restore_command(app, chosen);
    holdfast::app::add_drill_command(app, chosen);
    holdfast::app::add_export_command(app, chosen);
    holdfast::app::add_archive_command(app, chosen);
    holdfast::app::add_contract_command(app, chosen);
    holdfast::app::add_recover_command(app, chosen);
    holdfast::app::add_verify_command(app, chosen);
    holdfast::app::add_proof_command(app, chosen);
    holdfast::app::add_verify_proof_command(app, chosen);
    holdfast::app::add_console_command(app, chosen);
    holdfast::app::add_doctor_command(app, chosen);
    holdfast::app::add_config_command(app, chosen);
    holdfast::app::add_key_command(app, chosen);
    holdfast::app::add_genesis_command(app, chosen);
    holdfast::app::add_genesis_new_command(app, chosen);
    holdfast::app::add_local_command(app, chosen);
    holdfast::app::add_tour_command(app, chosen);
    holdfast::app::add_dev_command(app, chosen);
    holdfast::app::add_import_command(app, chosen);
    holdfast::app::add_explore_command(app, chosen);
    holdfast::app::add_sim_command(app, chosen);
    holdfast::app::add_install_command(app, chosen);
    holdfast::app::add_manual_command(app, chosen);
    holdfast::app::add_completion_command(app, chosen);
    holdfast::app::add_https_options(app);
    holdfast::app::take_one_value_each(app);

    try {
        app.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
        if (error.get_exit_code() == 0) return app.exit(error);  // --help, --version
        const std::string found = holdfast::app::unknown_word(app, argc, argv);
        if (found.empty()) app.exit(error);
        fmt::print(stderr, "{}", found);
        return static_cast<int>(ExitCode::usage);
    }
    holdfast::app::note_command_key(app);
    const auto code = chosen();
    if (const auto types = holdfast::app::check_json_types(); !types)
        return static_cast<int>(holdfast::app::report(types.error()));
    return static_cast<int>(code ? *code : holdfast::app::report(code.error()));
}

}  // namespace

int main(int argc, char** argv) {
    // If a peer or client disconnects, the write to it must fail, and not end the process.
    std::signal(SIGPIPE, SIG_IGN);
    try {
        return run(argc, argv);
    } catch (const std::exception& error) {
        fmt::print(stderr, "holdfast: {}\n", error.what());
        return static_cast<int>(ExitCode::failed);
    }
}
