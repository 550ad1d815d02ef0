// JSON-RPC over one kept-alive HTTP connection, with a deadline on every exchange.
#include "rpc_client/client.h"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/beast/core.hpp>
#include <fmt/format.h>

#include "api/http/tls_stream.h"
#include "rpc_client/batch_size.h"
#include "rpc_client/http_post.h"
#include "rpc_client/https_caller.h"
#include "rpc_client/pass_file.h"
#include "sockets/dialer.h"

namespace holdfast::rpc_client {
namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
namespace http = boost::beast::http;
namespace json = boost::json;
constexpr size_t response_bytes_max = 64 << 20;

}  // namespace

struct Client::Connection {
    asio::io_context io;
    api::TlsStream stream{io};
    beast::flat_buffer buffer;

    /// Runs the pending operation until it ends or reaches the stream's deadline.
    void finish() {
        io.restart();
        io.run();
    }
};

Client::Client(NodeAddress node, uint64_t timeout_ms)
    : address(std::move(node)), timeout_ms_(timeout_ms) {}
Client::~Client() = default;

CallResult<void> Client::connect() {
    const auto endpoint = TRY(address.host_and_port());
    if (address.is_https && https_ == nullptr) https_ = TRY(HttpsCaller::create(address.ca));
    auto connection = std::make_unique<Connection>();
    // Beast reads as much as the buffer has room for, which is 512 bytes at first.
    constexpr size_t read_bytes = 64 << 10;
    connection->buffer.reserve(read_bytes);
    beast::error_code failure;
    const auto take_error = [&failure](const beast::error_code& error, auto&&...) {
        failure = error;
    };
    const std::chrono::milliseconds timeout(timeout_ms_);
    auto socket = sockets::dial_now(connection->io, endpoint,
                                    {.lookup_timeout = timeout, .connect_timeout = timeout});
    if (!socket) {
        CallError error(Error{errc::rpc_unreachable,
                              fmt::format("{}: {}", address.endpoint, socket.error().detail)});
        error.has_no_listener = socket.error().code == sockets::errc::no_listener;
        return std::unexpected(std::move(error));
    }
    connection->stream.socket() = std::move(*socket);
    connection->stream.expires_after(timeout);
    std::ignore = connection->stream.socket().set_option(asio::ip::tcp::no_delay(true), failure);
    if (address.is_https) {
        connection->stream.handshake(https_->call(endpoint.host), {}, take_error);
        connection->finish();
        if (failure)
            return fail(errc::rpc_tls,
                        fmt::format("{}: {}", address.endpoint, connection->stream.failure()));
    }
    connection_ = std::move(connection);
    return {};
}

CallResult<std::string> Client::exchange(const std::string& body) {
    const auto request = http_post(TRY(with_pass_from_file(address)), body, consistency);
    if (!connection_) TRY(connect());
    const auto broken = [this](const beast::error_code& error) {
        connection_.reset();
        return fail(errc::rpc_unreachable,
                    fmt::format("{}: {}", address.endpoint, error.message()));
    };
    beast::error_code failure;
    const auto take_error = [&failure](const beast::error_code& error, auto&&...) {
        failure = error;
    };
    connection_->stream.expires_after(std::chrono::milliseconds(timeout_ms_));
    http::async_write(connection_->stream, request, take_error);
    connection_->finish();
    if (failure) return broken(failure);
    http::response_parser<http::string_body> parser;
    parser.body_limit(response_bytes_max);
    http::async_read(connection_->stream, connection_->buffer, parser, take_error);
    connection_->finish();
    // The same request would fail at every node.
    if (failure == http::error::body_limit) {
        connection_.reset();
        CallError error(
            {errc::rpc_refused, fmt::format("{}: the answer has more than {} MiB", address.endpoint,
                                            response_bytes_max >> 20)});
        error.name = errc::rpc_too_large.name;
        return std::unexpected(std::move(error));
    }
    if (failure) return broken(failure);
    auto response = parser.release();
    if (!response.keep_alive()) connection_.reset();
    if (response.result() != http::status::ok)
        return std::unexpected(
            decode_http_error(address.endpoint, response.result_int(), response.body()));
    return std::move(response.body());
}

Response Client::post(const std::string& body) {
    // The server may have closed the kept-alive connection. All our requests can safely be
    // repeated.
    const bool was_open = connection_ != nullptr;
    auto text = exchange(body);
    if (!text && was_open && text.error().code == errc::rpc_unreachable) text = exchange(body);
    if (!text) return std::unexpected(text.error());
    boost::system::error_code error;
    json::value value = json::parse(*text, error);
    if (error)
        return fail(errc::rpc_malformed, fmt::format("{}: {}", address.endpoint, error.message()));
    return value;
}

Response Client::call(const Request& request) {
    // If `post` repeated it, the refusal of the second copy would hide that the first has arrived.
    if (request.method == "eth_sendRawTransaction") connection_.reset();
    return decode_response(TRY(post(encode_request(request, next_id_++))));
}

CallResult<std::vector<Response>> Client::batch(std::span<const Request> requests) {
    std::vector<Response> all;
    while (all.size() < requests.size()) {
        const size_t count = batch_size(requests.subspan(all.size()));
        auto body = TRY(post(encode_batch(requests.subspan(all.size(), count))));
        if (!body.is_array()) {
            TRY(decode_response(std::move(body)));
            return fail(errc::rpc_malformed, "the answer to a batch is not a list");
        }
        for (Response& one : decode_batch(std::move(body), count)) all.push_back(std::move(one));
    }
    return all;
}

}  // namespace holdfast::rpc_client
