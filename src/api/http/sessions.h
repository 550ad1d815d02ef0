// Client connections. The pending operation of each keeps it alive. Used only on the loop's thread.
#pragma once

#include <memory>

#include <boost/asio/ip/tcp.hpp>

#include "api/http/http_request.h"
#include "api/http/tls_stream.h"
#include "api/methods/rpc.h"

namespace holdfast::api {

/// Between requests. Most proxies close an idle connection after a minute. This is longer, since a
/// request on a connection that the server has just closed would fail.
inline constexpr std::chrono::seconds idle_timeout{75};
inline constexpr std::chrono::seconds send_timeout{30};  ///< for a response, then it disconnects
inline constexpr std::chrono::seconds handshake_timeout{10};  ///< from the first byte on
/// How long a request waits for the issuer, if its JWT has a new key.
inline constexpr std::chrono::seconds issuer_timeout{3};
inline constexpr size_t http_header_bytes_max = 16 * 1024;
/// The most pending bodies of one WebSocket. Above it, the server stops reading from it.
inline constexpr size_t websocket_in_flight_max = 1024;
/// Responses and notifications that wait until a WebSocket client reads them.
inline constexpr size_t websocket_queue_bytes_max = 32 * 1024 * 1024;
/// How many connections above connections_max get an error. Others are closed without one.
inline constexpr size_t refused_connections_max = 64;
/// How long such a connection may take for the head of its request.
inline constexpr std::chrono::seconds refused_connection_timeout{2};

using ClientStream = TlsStream;

/// The caller has counted the connection as open. Its session counts the end.
void start_http_session(const std::shared_ptr<Service>& service,
                        boost::asio::ip::tcp::socket socket, Trust trust);
/// Rejects the first request with "too many connections", and closes.
void refuse_connection(const std::shared_ptr<Service>& service, boost::asio::ip::tcp::socket socket,
                       Trust trust);
/// Takes over a connection after an upgrade request that has passed all checks.
void start_websocket_session(const std::shared_ptr<Service>& service, ClientStream stream,
                             HttpRequest request, Trust trust, ClientProof proof,
                             Consistency consistency);

/// The value of the header Holdfast-Consistency. Null: unknown value.
std::optional<Consistency> consistency_of(const HttpRequest& request);
bool is_from_web3py(const HttpRequest& request);

}  // namespace holdfast::api
