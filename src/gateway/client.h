// The gateway's client for one node: JSON-RPC over connections that are kept, many requests at
// once. All on the gateway's thread. Once the node is found not to answer, all pending and new
// requests to it fail at once.
#pragma once

#include <chrono>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>

#include "api/http/tls_stream.h"
#include "api/wire/rpc_error.h"
#include "rpc_client/codec.h"
#include "rpc_client/decode.h"
#include "rpc_client/https_caller.h"
#include "rpc_client/node_address.h"
#include "sockets/dialer.h"

namespace holdfast::gateway {

namespace errc {
/// A ledger that is needed for the answer does not respond.
inline constexpr Errc ledger_silent{"gateway.ledger_silent"};
}  // namespace errc

/// A node of the ledger with this name.
struct Endpoint {
    std::string name, url;
};

using UpstreamCall = rpc_client::Request;
using RpcResults = std::vector<api::RpcResult>;

struct CallOptions {
    std::chrono::milliseconds timeout{3'000};  ///< for all: the name, the connection, the answer
    bool is_linearizable = false;
    bool may_be_outdated = false;  ///< the client does without api.safe_retries
};

class Client {
  public:
    /// Requests at once; further ones get the error api.overloaded.
    static constexpr size_t connections_max = 256;

    Client(boost::asio::io_context& io, const Endpoint& node,
           sockets::Resolve resolve = sockets::resolve_name);
    ~Client();
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

    /// Sends all questions in one request, and returns an answer for each. Errors of the node are
    /// passed on unchanged; others are errc::ledger_silent, errc::rpc_*, api::errc::overloaded.
    boost::asio::awaitable<RpcResults> query(std::vector<UpstreamCall> upstream_calls,
                                             CallOptions how);
    /// The same, even if the node did not answer before: this detects that it is back.
    boost::asio::awaitable<RpcResults> probe(std::vector<UpstreamCall> upstream_calls,
                                             CallOptions how);

    /// Cancels pending requests, and refuses new ones.
    void close();
    [[nodiscard]] const std::string& name() const { return name_; }
    [[nodiscard]] bool is_reachable() const { return is_reachable_; }
    [[nodiscard]] api::RpcError silence() const;

  private:
    struct Connection;
    std::unique_ptr<Connection> take();
    boost::asio::awaitable<RpcResults> query_on(std::unique_ptr<Connection> connection,
                                                std::vector<UpstreamCall> upstream_calls,
                                                CallOptions how);
    boost::asio::awaitable<bool> exchange(Connection& connection, const std::string& body,
                                          CallOptions how);
    boost::asio::awaitable<bool> secure(api::TlsStream& stream, const std::string& host);
    void mark_silent();

    boost::asio::io_context& io_;
    std::string name_;
    sockets::Dialer dialer_;
    rpc_client::NodeAddress address_;  ///< errors show only its endpoint, never its pass
    std::shared_ptr<const rpc_client::HttpsCaller> https_;  ///< null: not needed so far
    std::string tls_problem_;  ///< of the last handshake; empty: it succeeded
    std::vector<std::unique_ptr<Connection>> idle_;
    std::set<Connection*> busy_;
    bool is_reachable_ = true, is_closed_ = false;
};

/// A result that the gateway itself decides by. Null: the node has refused the call, or its answer
/// has not the form of a `T`.
template <class T>
std::optional<T> decode_result(const api::RpcResult& response) {
    if (!response) return std::nullopt;
    boost::system::error_code error;
    const boost::json::value value = boost::json::parse(*response, error);
    auto decoded = rpc_client::decode<T>(value, "the answer");
    if (error || !decoded) return std::nullopt;
    return std::optional<T>(std::in_place, std::move(*decoded));
}

}  // namespace holdfast::gateway
