// The configuration of one node: everything that may differ between nodes. What must be the same is
// in genesis. The description of each field is next to it in config_fields.h: `holdfast config`
// prints it, and docs/reference/settings.md contains the output.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/log.h"
#include "base/number.h"
#include "base/result.h"
#include "net/network.h"
#include "rpc_client/node_address.h"
#include "sockets/endpoint.h"

namespace holdfast::app {

namespace errc {
inline constexpr Errc config_unreadable{"config.unreadable"};
inline constexpr Errc config_syntax{"config.syntax"};  ///< not TOML
inline constexpr Errc config_unknown_key{
    "config.unknown_key"};  ///< a typo must not mean the default
inline constexpr Errc config_wrong_type{"config.wrong_type"};
inline constexpr Errc config_invalid{"config.invalid"};  ///< out of range, not an endpoint
}  // namespace errc

/// Whether a key's name is the URI of a key in a device [RFC 7512], and not that of a file.
inline bool is_in_device(std::string_view key) {
    return key.starts_with("pkcs11:");
}

struct Config {
    uint64_t id = 0;                             ///< as in genesis or in the validators contract
    std::string genesis = "../genesis.json";     ///< relative to the configuration's folder
    std::string data = "data";                   ///< journal and store
    std::string voting_key = "keys/voting.key";  ///< signs votes and attestations
    std::string transport_key = "keys/transport.key";  ///< proves this node's identity to its peers
    std::string report_key;     ///< of the account that pays for reports about members; empty: none
    std::string fee_recipient;  ///< empty: the member's operator account

    struct Listen {
        std::string peers;                         ///< where other nodes reach this one
        std::string api = "127.0.0.1:8545";        ///< for clients; empty: none
        std::string operators = "127.0.0.1:8547";  ///< only for the operator; empty: none
        std::string operator_token;  ///< file with the token that its clients must send
        std::string gateway;         ///< for wallets that see linked ledgers as one; empty: none
    } listen;

    /// The members as a running node reported them. They replace the ledger's own membership until
    /// the ledger here has reached that epoch.
    struct Bootstrap {
        uint64_t epoch = 0;
        std::vector<net::Peer> members;
        std::vector<std::string> addresses;  ///< with pow: nodes to call, whatever their keys are
    } bootstrap;

    struct Observer {
        bool on = false;
        uint64_t follow = 0;  ///< id of another observer; 0: the members
    } observer;

    struct Api {
        std::vector<std::string> hosts_allowed{"localhost", "127.0.0.1", "::1"};
        std::vector<std::string> origins_allowed;
        uint64_t connections_max = 4096;
        uint64_t request_bytes_max = 2'097'152;
        uint64_t batch_max = 1000;
        uint64_t subscriptions_max = 64;
        uint64_t filters_max = 4096;
        uint64_t request_timeout_ms = 30'000;
        bool safe_retries = false;  ///< `init` writes true
        bool besu_errors = false;
        bool console = true;
        std::string public_url;  ///< where browsers reach this node; empty: at listen.api
    } api;

    /// HTTPS for clients, at all listeners except that for peers.
    struct Tls {
        std::string certificate;  ///< file with the chain; empty: plain HTTP
        std::string key;
        bool local_http = true;
        std::string client_ca;             ///< file; empty: clients have no certificates
        std::vector<std::string> clients;  ///< "name=right" [api/service/server_tls.h]
        bool client_required = false;
    } tls;

    /// Clients with a JWT of the organisation's own directory.
    struct Oidc {
        std::string issuer;  ///< empty: none
        std::string audience;
        std::string claim = "sub";
        std::vector<std::string> clients;  ///< "value=right", like tls.clients
        std::string keys_file;             ///< empty: the keys are fetched
        std::string keys_url;              ///< empty: found by discovery
        std::string ca;                    ///< file; empty: only the system's
    } oidc;

    struct Mempool {
        uint64_t transactions_max = 65'536;
        uint64_t bytes_max = 64 << 20;
        uint64_t per_sender_max = 4096;
        uint64_t nonce_ahead_max = 4096;
        uint64_t replace_percent = 10;
        uint64_t lifetime_seconds = 3600;
    } mempool;

    struct Store {
        uint64_t blocks_kept = 0;          ///< 0: all
        uint64_t block_bytes_kept = 0;     ///< 0: all
        uint64_t catch_up_blocks_max = 0;  ///< 0: any number
        bool old_states = false;
        std::string history;  ///< empty: none
        uint64_t recent_state_seconds = 600;
        uint64_t recent_state_bytes = 512 << 20;
        uint64_t cache_bytes = 64 << 20;
        uint64_t state_cache_bytes = 384 << 20;
        uint64_t write_buffer_bytes = 32 << 20;
    } store;

    /// The continuous backup.
    struct Backup {
        std::string to;                       ///< a folder or "s3://BUCKET/PREFIX"; empty: none
        std::vector<std::string> recipients;  ///< each "age1..."; empty: it is not encrypted
        uint64_t months_kept = 3;             ///< with the current month; 0: all
        bool before_signing = false;
    } backup;

    struct Mining {
        bool on = false;
        uint64_t threads = 1;                ///< 0: one for each processor
        uint64_t hashes_per_second_max = 0;  ///< 0: no limit
    } mining;

    struct Links {
        std::vector<std::string> ledgers;  ///< "name=host:port"
    } links;

    /// Only for a private ledger: the ledger that orders and keeps its payloads.
    struct Shared {
        std::vector<std::string> nodes;  ///< "host:port"
        std::string key;                 ///< of the account that pays there
        std::string inbox;               ///< empty: the one that genesis names
        std::string genesis;       ///< its hash, for an auditor without a seat: no node is trusted
        uint64_t first_block = 0;  ///< where that auditor begins to read
    } shared;

    struct Queues {
        uint64_t messages_max = 16'384;
        uint64_t calls_max = 65'536;
    } queues;

    struct Threads {
        uint64_t verify = 0;  ///< 0: one for each processor
        uint64_t api = 0;     ///< 0: by the number of processors
        uint64_t peers = 0;   ///< the same
    } threads;

    struct Log {
        std::string level = "info";
        std::string format = "text";
        std::string file;  ///< empty: standard error
    } log;

    /// The folder of the file that was read: relative paths start there.
    std::filesystem::path folder = ".";
    std::string file_name = "config.toml";

    [[nodiscard]] std::filesystem::path path(const std::string& relative) const {
        return (folder / relative).lexically_normal();
    }
    /// `backup.to` as storage::open_objects takes it. Empty: there is no continuous backup.
    [[nodiscard]] std::string backup_place() const;
    /// Of a key: the path of its file, or the URI of a key in a device.
    [[nodiscard]] std::string key_source(const std::string& key) const {
        return is_in_device(key) ? key : path(key).string();
    }
};

/// Errors: errc::config_*, each naming the line or the key.
Result<Config> parse_config(std::string_view toml);
Result<Config> read_config(const std::filesystem::path& file);
/// As config.toml. Call it last: a folder with a configuration is complete.
Status write_config(const std::filesystem::path& folder, const Config& config);
/// Settings that are accepted because running nodes may have them, but are probably mistakes.
std::vector<std::string> warnings_of(const Config& config);
/// Every key with its description and its value here: the reference, and what `init` writes.
std::string config_to_toml(const Config& config);

using sockets::Endpoint;
/// "host:port", "[v6]:port". Errors: errc::config_invalid.
Result<Endpoint> parse_endpoint(std::string_view text);

// The addresses of nodes in the settings.

struct Config;

using rpc_client::node_address;
using rpc_client::NodeAddress;
using rpc_client::without_password;

/// Applies `without_password` to each address in the settings.
Config without_passwords(Config config);
/// Where this machine reaches a listener of a node with these settings. `listens`: "host:port".
NodeAddress local_address(const Config& config, const std::string& listens);

}  // namespace holdfast::app
