// The options that select a node, and the token for its operator's listener. All commands that ask
// a node share them.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "app/client/rpc_client.h"
#include "app/config/keys.h"
#include "rpc_client/pass_file.h"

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
/// rpc.unreachable. `reader`, here and below, is the command's --key: see RpcClient.
std::unique_ptr<RpcClient> connect_to(const std::vector<std::string>& endpoints,
                                      const std::string& reader = {});

/// Adds --ca and --certificate to each command that can ask a node or a bucket. They set the
/// variables of rpc_client/https_caller.h.
void add_https_options(CLI::App& program);

/// The operator's listener of a node: `listen.operator`.
struct OperatorConnection {
    std::string endpoint, config, token;
};
void add_operator_options(CLI::App& command, OperatorConnection& connection);
Result<std::unique_ptr<RpcClient>> connect_to(const OperatorConnection& connection,
                                              const std::string& reader = {});

// The file in the option --token: the listener's own token, or a JWT of the node's OIDC issuer.

inline constexpr const char* token_option_help =
    "File with the listener's listen.operator_token, or with a JWT (default: none)";

/// For RpcClient::set_token. A JWT stays in its file: a backup can take longer than it is valid.
inline Result<std::string> read_operator_token(const std::string& file) {
    // An error about this "file" would print the token.
    if (file.starts_with("eyJ") && file.contains(".ey"))
        return fail(errc::key_unreadable, "--token takes a file, and not the JWT itself");
    if (rpc_client::read_pass_file(file)) return std::string(rpc_client::pass_file_prefix) + file;
    const auto key = TRY(read_node_key(file));
    return to_hex(key.view());
}

}  // namespace holdfast::app
