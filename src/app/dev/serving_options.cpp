// Such a command has no configuration file, so options name who may call.
#include "app/dev/serving_options.h"

#include <CLI/CLI.hpp>

#include "api/http/access.h"
#include "sockets/endpoint.h"

namespace holdfast::app {
namespace {

std::string problem_with_host(const std::string& name) {
    if (api::unmatchable_entries({name}, {}).empty()) return {};
    return "\"" + name + "\" is no host: write one name, as \"anvil\", or \"*\" for any";
}

std::string problem_with_origin(const std::string& origin) {
    if (api::unmatchable_entries({}, {origin}).empty()) return {};
    return "\"" + origin +
           "\" is no page's origin: write scheme and host, as \"https://remix.ethereum.org\", or "
           "\"*\" for any";
}

}  // namespace

// Web pages from this machine may call, on any port.
api::ServerConfig ServingOptions::config() const {
    api::ServerConfig config{.listen = sockets::endpoint_text(host, port),
                             .origins_allowed = {"http://localhost:*", "http://127.0.0.1:*"}};
    config.hosts_allowed.insert(config.hosts_allowed.end(), hosts.begin(), hosts.end());
    config.origins_allowed.insert(config.origins_allowed.end(), origins.begin(), origins.end());
    return config;
}

void add_serving_options(CLI::App& command, ServingOptions& options) {
    command.add_option("--host", options.host, "Address to listen on")->capture_default_str();
    command.add_option("--port", options.port, "Port to listen on; 0: any free port")
        ->capture_default_str();
    command
        .add_option("--allow-host", options.hosts,
                    "Another name of this machine that clients may use; *: any")
        ->type_name("NAME")
        ->check(CLI::Validator(problem_with_host, ""));
    command
        .add_option("--allow-origin", options.origins,
                    "Origin whose web pages may call, as https://remix.ethereum.org; *: any")
        ->type_name("ORIGIN")
        ->check(CLI::Validator(problem_with_origin, ""));
}

}  // namespace holdfast::app
