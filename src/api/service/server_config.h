// The settings of a server, and the optional parts that the application gives it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace holdfast::solidity {
class Sources;
}

namespace holdfast::api {

struct OwnMethods;
class Telemetry;
class LogLocator;
class ServerTls;
class TokenAuth;

struct ServerConfig {
    std::string listen = "127.0.0.1:8545";  ///< empty: none
    std::string operator_listen;            ///< empty: none
    std::vector<std::string> hosts_allowed{"localhost", "127.0.0.1",
                                           "::1"};  ///< Host header; "*": any
    std::vector<std::string> origins_allowed;       ///< Origin header of browsers; "*": any
    std::string operator_token;  ///< bearer token of the operator's listener; empty: none
    /// A token with which this process may always read from its own listener.
    std::string own_token;
    /// Threads for connections. With several, `own_methods` must be thread-safe.
    size_t loops = 1;
    size_t connections_max = 4096;
    size_t request_bytes_max = 2 * 1024 * 1024;
    size_t batch_max = 1000;
    size_t subscriptions_max = 64;                 ///< subscriptions and filters of one connection
    size_t filters_max = 4096;                     ///< over HTTP, all clients together
    size_t block_cache_bytes = size_t{288} << 20;  ///< for blocks and their receipts
    uint64_t request_timeout_ms = 30'000;
    uint64_t receive_timeout_ms = 30'000;  ///< for the body of a request to arrive
    /// Between pings of a WebSocket: half of what strict proxies allow a silent connection.
    uint64_t websocket_ping_ms = 15'000;
    /// There is only one client, which waits for each response. Its reads delay no others, and
    /// waking a worker would only take longer.
    bool is_for_one = false;
    const OwnMethods* own_methods = nullptr;  ///< outlives the server; null: none [rpc.h]
    const LogLocator* log_locator = nullptr;  ///< the same [log_locator.h]
    solidity::Sources* sources = nullptr;     ///< the same: of verified contracts
    std::string config_file;  ///< the node's settings, as commands name them; empty: none
    std::shared_ptr<ServerTls> tls = {};  ///< null: plain HTTP for all [server_tls.h]
    bool has_console = true;
    bool safe_retries = false;                  ///< see Retries in sending.h
    bool besu_errors = false;                   ///< for eth_sendRawTransaction: see in_besu_words
    std::shared_ptr<Telemetry> telemetry = {};  ///< null: no past is kept [telemetry.h]
    std::shared_ptr<TokenAuth> tokens = {};     ///< null: no JWT is accepted [token_auth.h]
};

}  // namespace holdfast::api
