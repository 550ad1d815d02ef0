// Command lines that an operator can copy, and run on the node's machine.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "app/client/exit_code.h"
#include "app/config/config.h"
#include "diagnosis/installation.h"

namespace holdfast::app {

/// The node of these settings, as the user of this command can repair it. `pid`: of the running
/// node; 0: not known.
diagnosis::Installation installation_of(const Config& config,
                                        const std::filesystem::path& config_file, int pid = 0);

/// Starts the node: as a service, if this is the configuration of one.
std::string start_command(const std::filesystem::path& config_file);

/// `holdfast WHAT --config FILE`. If root ran it, the node's own user could not open the new files.
/// So root gets a command that runs it as that user.
std::string command_for(const Config& config, std::string_view what,
                        const std::filesystem::path& config_file);

/// If root created or moved files in the data folder, gives them to the node's own user, who could
/// not open them otherwise.
void restore_owner(const Config& config);

/// Replaces "--config FILE" in the advice by this node's file, so that its commands can be copied.
std::string with_config_file(const Config& config, const std::filesystem::path& config_file,
                             std::string advice);

/// Prints on standard error why a command for this node was refused, and returns the exit code.
ExitCode report_for(const Config& config, const std::filesystem::path& config_file,
                    const Error& error);

}  // namespace holdfast::app
