// The command line. Each function adds one command, which stores in `chosen` what to run.
#pragma once

#include <functional>
#include <span>

#include "app/client/exit_code.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace holdfast::app {

/// The program reports an error, and exits with its code.
using Run = std::function<Result<ExitCode>()>;
struct InitOptions;

/// `command_line`: the whole command line, for a command that passes it on to another program.
void add_all_commands(CLI::App& app, Run& chosen, std::span<char*> command_line);

/// Options about engine and rules, for every command that can create a ledger.
void add_ledger_options(CLI::App& command, InitOptions& options);
/// --history. It fills the same value as --state, which the command must have already.
void add_history_option(CLI::App& command, std::string& folder);
/// Call it after parsing. True if no option decides the engine, and the command runs in a terminal,
/// so that it can ask. Scripts get the default.
bool may_prompt_for_engine(const CLI::App& command);

// create and inspect, without a running node
void add_init_command(CLI::App& app, Run& chosen);
void add_config_command(CLI::App& app, Run& chosen);
void add_key_command(CLI::App& app, Run& chosen);
void add_genesis_command(CLI::App& app, Run& chosen);
void add_genesis_new_command(CLI::App& app, Run& chosen);  ///< a subcommand of the one before
void add_doctor_command(CLI::App& app, Run& chosen);
void add_console_command(CLI::App& app, Run& chosen);
void add_verify_command(CLI::App& app, Run& chosen);
void add_export_command(CLI::App& app, Run& chosen);
void add_verify_proof_command(CLI::App& app, Run& chosen);
void add_recover_command(CLI::App& app, Run& chosen);
void add_install_command(CLI::App& app, Run& chosen);
void add_manual_command(CLI::App& app, Run& chosen);
void add_completion_command(CLI::App& app, Run& chosen);

// running
void add_node_command(CLI::App& app, Run& chosen);
void add_local_command(CLI::App& app, Run& chosen);
void add_tour_command(CLI::App& app, Run& chosen);
void add_dev_command(CLI::App& app, Run& chosen);

// read an Ethereum chain
void add_import_command(CLI::App& app, Run& chosen);
void add_explore_command(CLI::App& app, Run& chosen);

// simulated clusters
void add_sim_command(CLI::App& app, Run& chosen, std::span<char*> command_line);

// ask a running node
void add_status_command(CLI::App& app, Run& chosen);
void add_transfer_command(CLI::App& app, Run& chosen);
void add_offline_command(CLI::App& app, Run& chosen);  ///< only its verb `send` asks one
void add_proposals_command(CLI::App& app, Run& chosen);
void add_member_command(CLI::App& app, Run& chosen);
void add_own_member_commands(CLI::App& member, Run& chosen);  ///< subcommands of the one before
void add_rights_command(CLI::App& app, Run& chosen);
void add_pass_command(CLI::App& app, Run& chosen);
void add_rules_command(CLI::App& app, Run& chosen);
void add_parameters_command(CLI::App& app, Run& chosen);
void add_stake_command(CLI::App& app, Run& chosen);
void add_link_command(CLI::App& app, Run& chosen);
void add_private_command(CLI::App& app, Run& chosen);
void add_query_commands(CLI::App& app,
                        Run& chosen);  ///< balance, transaction, peers, faults, leader
void add_mine_command(CLI::App& app, Run& chosen);
void add_proof_command(CLI::App& app, Run& chosen);   ///< or a stopped one
void add_backup_command(CLI::App& app, Run& chosen);  ///< or a stopped one
void add_restore_command(CLI::App& app, Run& chosen);
void add_drill_command(CLI::App& app, Run& chosen);
void add_archive_command(CLI::App& app, Run& chosen);
void add_contract_command(CLI::App& app, Run& chosen);

}  // namespace holdfast::app
