// One place for API and gateway, so that they allow the same.
#include "app/node/api_settings.h"

#include <cstdlib>

#include "api/service/token_auth.h"
#include "app/config/config.h"
#include "app/config/keys.h"
#include "app/config/oidc_settings.h"
#include "console/frame.h"

namespace holdfast::app {

Result<api::ServerConfig> api_settings(const Config& config) {
    std::string token;
    if (!config.listen.operator_token.empty()) {
        const auto key = TRY(read_node_key(config.path(config.listen.operator_token)));
        token = to_hex(key.view());
    }
    return api::ServerConfig{.listen = config.listen.api,
                             .operator_listen = config.listen.operators,
                             .hosts_allowed = config.api.hosts_allowed,
                             .origins_allowed = config.api.origins_allowed,
                             .operator_token = std::move(token),
                             .own_token = to_hex(new_node_key().view()),
                             .loops = config.threads.api,
                             .connections_max = config.api.connections_max,
                             .request_bytes_max = config.api.request_bytes_max,
                             .batch_max = config.api.batch_max,
                             .subscriptions_max = config.api.subscriptions_max,
                             .filters_max = config.api.filters_max,
                             .request_timeout_ms = config.api.request_timeout_ms,
                             .config_file = config.path(config.file_name),
                             .has_console = config.api.console,
                             .safe_retries = config.api.safe_retries,
                             .besu_errors = config.api.besu_errors};
}

std::shared_ptr<api::TokenAuth> start_token_auth(const Config& config, const Logger& logger) {
    const Config::Oidc& given = config.oidc;
    if (given.issuer.empty()) return nullptr;
    api::TokenAuth::Settings settings;
    settings.rules = {.issuer = given.issuer, .audience = given.audience, .claim = given.claim};
    for (const std::string& client : given.clients)
        settings.rights.push_back(*api::parse_client_right(client));
    if (!given.keys_file.empty()) settings.times = {.regular = 1s, .pause = 1s};
    settings.fetch_keys = std::bind_front(fetch_issuer_keys, config);
    return std::make_shared<api::TokenAuth>(std::move(settings), logger);
}

void offer_lab(const chain::Genesis& genesis) {
    const char* url = std::getenv("HOLDFAST_LAB");
    if (url != nullptr && genesis.dev) console::link_to_lab(url);
}

// A listener on all addresses also answers on the loopback address.
std::string own_api(const api::ServerConfig& settings, uint16_t port) {
    const auto endpoint = parse_endpoint(settings.listen);
    std::string host = endpoint ? endpoint->host : "127.0.0.1";
    if (host == "0.0.0.0" || host == "::") host = "127.0.0.1";
    return NodeAddress{.endpoint = sockets::endpoint_text(host, port), .pass = settings.own_token}
        .text();
}

}  // namespace holdfast::app
