// Lists the commands. Each is in a file *_command.cpp.
#include <CLI/CLI.hpp>

#include "app/cli/help_text.h"
#include "app/client/connection.h"
#include "app/commands/commands.h"

namespace holdfast::app {
namespace {

std::vector<CommandGroup> command_groups() {
    return {
        {"Try and develop", {"tour", "local", "dev", "contract", "sim", "import", "explore"}},
        {"Set up", {"init", "genesis", "key", "config", "install", "node", "manual", "completion"}},
        {"Use", {"transfer", "balance", "transaction", "pass", "link", "private"}},
        {"Operate", {"status", "console", "peers", "faults", "leader", "archive", "mine"}},
        {"Decide", {"proposals", "member", "parameters", "rules", "rights", "stake", "offline"}},
        {"Back up and repair", {"doctor", "backup", "drill", "restore", "recover"}},
        {"Audit", {"verify", "proof", "verify-proof", "export"}},
    };
}

}  // namespace

void add_all_commands(CLI::App& app, Run& chosen, std::span<char*> command_line) {
    app.formatter(help_formatter(command_groups()));
    app.require_subcommand(1);
    add_init_command(app, chosen);
    add_node_command(app, chosen);
    add_status_command(app, chosen);
    add_transfer_command(app, chosen);
    add_query_commands(app, chosen);
    add_proposals_command(app, chosen);
    add_member_command(app, chosen);
    add_stake_command(app, chosen);
    add_offline_command(app, chosen);
    add_link_command(app, chosen);
    add_private_command(app, chosen);
    add_rights_command(app, chosen);
    add_pass_command(app, chosen);
    add_rules_command(app, chosen);
    add_parameters_command(app, chosen);
    add_mine_command(app, chosen);
    add_backup_command(app, chosen);
    add_restore_command(app, chosen);
    add_drill_command(app, chosen);
    add_export_command(app, chosen);
    add_archive_command(app, chosen);
    add_contract_command(app, chosen);
    add_recover_command(app, chosen);
    add_verify_command(app, chosen);
    add_proof_command(app, chosen);
    add_verify_proof_command(app, chosen);
    add_console_command(app, chosen);
    add_doctor_command(app, chosen);
    add_config_command(app, chosen);
    add_key_command(app, chosen);
    add_genesis_command(app, chosen);
    add_genesis_new_command(app, chosen);
    add_local_command(app, chosen);
    add_tour_command(app, chosen);
    add_dev_command(app, chosen);
    add_import_command(app, chosen);
    add_explore_command(app, chosen);
    add_sim_command(app, chosen, command_line);
    add_install_command(app, chosen);
    add_manual_command(app, chosen);
    add_completion_command(app, chosen);
    add_https_options(app);
    // Last, or each command would inherit it.
    app.footer(
        "If a node has a problem, run `holdfast doctor` first.\n"
        "Which repair fits which loss: docs/operate/repair.md");
}

}  // namespace holdfast::app
