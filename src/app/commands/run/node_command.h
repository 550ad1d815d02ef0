// Runs a node in this process: its configuration, its log, and the signals that stop it.
#pragma once

#include "app/client/exit_code.h"
#include "app/node/running_node.h"

namespace holdfast::app {

/// Call it before any other thread starts. Returns when the node has stopped.
ExitCode run_node(const std::string& config_file, const EngineMaker& maker = engine_factory);

}  // namespace holdfast::app
