// The options that tell a command which node to ask.
#include "app/client/connection.h"

#include <algorithm>
#include <cstdlib>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "app/config/config.h"
#include "app/config/data_folder.h"
#include "rpc_client/https_caller.h"

namespace holdfast::app {
namespace {

constexpr const char* default_api = "127.0.0.1:8545";
constexpr const char* default_operator = "127.0.0.1:8547";

std::vector<std::string> split(std::string_view text) {
    std::vector<std::string> parts;
    while (!text.empty()) {
        const size_t comma = std::min(text.find(','), text.size());
        if (comma > 0) parts.emplace_back(text.substr(0, comma));
        text.remove_prefix(std::min(comma + 1, text.size()));
    }
    return parts;
}

bool can_use_https(const CLI::App& command) {
    constexpr std::string_view names[] = {"--rpc", "--operator", "--ledger", "--fork-url"};
    // These can read a bucket.
    if (command.get_name() == "restore" || command.get_parent()->get_name() == "backup")
        return true;
    return std::ranges::any_of(names, [&command](std::string_view name) {
        return command.get_option_no_throw(std::string(name)) != nullptr;
    });
}

}  // namespace

// Commands are three deep at most.
// NOLINTNEXTLINE(misc-no-recursion)
void add_https_options(CLI::App& program) {
    for (CLI::App* command : program.get_subcommands([](const CLI::App*) { return true; })) {
        add_https_options(*command);
        if (!can_use_https(*command)) continue;
        const auto add = [command](const char* name, const char* variable, const char* help) {
            command->add_option_function<std::string>(
                name, [variable](const std::string& file) { ::setenv(variable, file.c_str(), 1); },
                fmt::format("{} (default: {})", help, variable));
        };
        add("--ca", rpc_client::ca_variable,
            "For https: file with the certificate of a CA to trust, in PEM");
        add("--certificate", rpc_client::certificate_variable,
            "For https: file with your certificate and its key, in PEM");
    }
}

void add_rpc_option(CLI::App& command, Connection& connection) {
    command
        .add_option("--rpc", connection.rpc,
                    fmt::format("Node's API, as host:port or URL; may be repeated: the first that "
                                "answers is used (default: {}, or {})",
                                rpc_variable, default_api))
        ->allow_extra_args(false);  // the word after the address is another argument
}

void add_nodes_options(CLI::App& command, Connection& connection) {
    command.add_option(
        "--rpc", connection.rpc,
        fmt::format("Node's API, as host:port or URL; may be repeated (default: {}, or {})",
                    rpc_variable, default_api));
    command.add_option("--cluster", connection.cluster,
                       "Use all nodes in this folder of `holdfast init`");
}

std::vector<std::string> endpoints_of(const Connection& connection, std::vector<Error>* unread) {
    std::vector<std::string> endpoints = connection.rpc;
    if (!connection.cluster.empty()) {
        const auto nodes = cluster_nodes(connection.cluster, unread);
        if (nodes.empty())
            throw CLI::ValidationError(
                "--cluster",
                fmt::format("no folder in {} contains a node's config.toml", connection.cluster));
        for (const ClusterNode& node : nodes) endpoints.push_back(node.api);
    }
    if (const char* named = std::getenv(rpc_variable); endpoints.empty() && named != nullptr)
        endpoints = split(named);
    if (endpoints.empty()) endpoints.emplace_back(default_api);
    return endpoints;
}

std::unique_ptr<RpcClient> connect_to(const std::vector<std::string>& endpoints,
                                      const std::string& reader) {
    for (const std::string& endpoint : endpoints) {
        auto client = std::make_unique<RpcClient>(endpoint, RpcClient::usual_timeout_ms, reader);
        if (endpoints.size() == 1 || client->call("eth_chainId")) return client;
    }
    return std::make_unique<RpcClient>(endpoints.front(), RpcClient::usual_timeout_ms, reader);
}

void add_operator_options(CLI::App& command, OperatorConnection& connection) {
    command.add_option(
        "--operator", connection.endpoint,
        fmt::format("Node's operator listener, as host:port (default: {})", default_operator));
    command.add_option("--config", connection.config,
                       "Read the address and the token of the listener from this config.toml");
    command.add_option("--token", connection.token, token_option_help);
}

Result<std::unique_ptr<RpcClient>> connect_to(const OperatorConnection& connection,
                                              const std::string& reader) {
    std::string endpoint = connection.endpoint;
    std::filesystem::path token = connection.token;
    if (!connection.config.empty()) {
        const auto config = TRY(read_config(connection.config));
        if (endpoint.empty() && !config.listen.operators.empty())
            endpoint = local_address(config, config.listen.operators).text();
        if (token.empty() && !config.listen.operator_token.empty())
            token = config.path(config.listen.operator_token);
        if (endpoint.empty())
            return fail(
                errc::config_invalid,
                connection.config +
                    ": listen.operator is empty, so this node accepts no operator commands");
    }
    auto client = connect_to(std::vector{endpoint.empty() ? default_operator : endpoint}, reader);
    if (token.empty()) return client;
    client->set_token(TRY(read_operator_token(token.string())));
    return client;
}

}  // namespace holdfast::app
