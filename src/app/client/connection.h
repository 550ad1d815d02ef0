// The options that select a node. All commands that ask a node share them.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "app/client/rpc_client.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace holdfast::app {

/// Names the nodes if no option does: "host:port", or several, separated by commas.
inline constexpr const char* rpc_variable = "HOLDFAST_RPC";

struct Connection {
    std::vector<std::string> rpc;
    std::string cluster;
};
void add_rpc_option(CLI::App& command, Connection& connection);
/// The same, and --cluster.
void add_nodes_options(CLI::App& command, Connection& connection);

/// All nodes in the options, otherwise in HOLDFAST_RPC, otherwise the node at the default port of
/// this machine. Throws CLI::ValidationError for a folder without a node, so call it in a callback.
/// `unread`: see cluster_nodes.
std::vector<std::string> endpoints_of(const Connection& connection,
                                      std::vector<Error>* unread = nullptr);
/// Connects to the first one that answers. If none does, calls of the returned client fail with
/// rpc.unreachable.
std::unique_ptr<RpcClient> connect_to(const std::vector<std::string>& endpoints);

/// Adds --ca and --certificate to each command that can ask a node or a bucket. They set the
/// variables of rpc_client/https_caller.h.
void add_https_options(CLI::App& program);

/// The operator's listener of a node: `listen.operator`.
struct OperatorConnection {
    std::string endpoint, config, token;
};
void add_operator_options(CLI::App& command, OperatorConnection& connection);
Result<std::unique_ptr<RpcClient>> connect_to(const OperatorConnection& connection);

}  // namespace holdfast::app
