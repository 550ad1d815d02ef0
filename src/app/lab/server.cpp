// One thread, and one request at a time on each connection.
#include "app/lab/server.h"

#include <thread>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/beast/core.hpp>
#include <boost/beast/http.hpp>
#include <boost/json.hpp>
#include <fmt/format.h>

#include "app/lab/errors.h"
#include "console/page.h"
#include "sockets/endpoint.h"

namespace holdfast::app {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
/// Erased, so that a handler that starts the next operation is no recursion.
using HttpStep = std::function<void(boost::system::error_code, size_t)>;

/// Browsers send the cookies of all other servers on this machine too.
constexpr uint32_t lab_header_bytes_max = 32 << 10;
constexpr std::chrono::seconds exchange_timeout{30};
constexpr std::chrono::milliseconds lab_accept_pause{100};

unsigned http_status_of(Errc code) {
    constexpr std::array<std::pair<Errc, unsigned>, 9> statuses{{{errc::lab_bad_command, 400},
                                                                 {errc::lab_forbidden, 403},
                                                                 {errc::lab_no_route, 404},
                                                                 {errc::lab_no_world, 404},
                                                                 {errc::lab_not_running, 409},
                                                                 {errc::lab_too_risky, 409},
                                                                 {errc::lab_too_large, 413},
                                                                 {errc::lab_not_json, 415},
                                                                 {errc::lab_busy, 503}}};
    for (const auto& [known, status] : statuses)
        if (known == code) return status;
    return 500;
}

class LabConnection : public std::enable_shared_from_this<LabConnection> {
  public:
    /// Each connection holds a copy of `handler`, which so counts them.
    LabConnection(tcp::socket socket, std::shared_ptr<const LabHandler> handler)
        : stream_(std::move(socket)), handler_(std::move(handler)) {}

    void read() {
        parser_.emplace();
        parser_->header_limit(lab_header_bytes_max);
        parser_->body_limit(lab_body_bytes_max);
        stream_.expires_after(exchange_timeout);
        const HttpStep done = [self = shared_from_this()](auto error, size_t) {
            if (!error) return self->handle();
            if (error == http::error::body_limit || error == http::error::header_limit)
                self->write(fail(errc::lab_too_large,
                                 fmt::format("a request has at most {} bytes of headers, and {} "
                                             "of body",
                                             lab_header_bytes_max, lab_body_bytes_max)),
                            false);
        };
        http::async_read(stream_, buffer_, *parser_, done);
    }

  private:
    void handle() {
        auto message = parser_->release();
        const std::string target(message.target());
        const size_t query_at = std::min(target.find('?'), target.size());
        const LabRequest request{.method = message.method_string(),
                                 .path = target.substr(0, query_at),
                                 .query = target.substr(std::min(query_at + 1, target.size())),
                                 .host = message[http::field::host],
                                 .origin = message[http::field::origin],
                                 .fetch_site = message["Sec-Fetch-Site"],
                                 .content_type = message[http::field::content_type],
                                 .body = std::move(message.body())};
        // The answer to any other method may not have the body that it gets here.
        const bool stays =
            message.keep_alive() && (request.method == "GET" || request.method == "POST");
        if (const Status allowed = check_guards(request); !allowed)
            return write(std::unexpected(allowed.error()), false);
        (*handler_)(request, [self = shared_from_this(), stays](Result<LabResponse> response) {
            asio::post(self->stream_.get_executor(), [self, stays, response = std::move(response)] {
                self->write(response, stays);
            });
        });
    }

    void write(const Result<LabResponse>& response, bool stays) {
        response_ = {};
        response_.result(response ? 200 : http_status_of(response.error().code));
        response_.set(http::field::content_type,
                      response ? response->content_type : LabResponse{}.content_type);
        response_.set("Content-Security-Policy", console::plain_policy);
        response_.set("X-Content-Type-Options", "nosniff");
        response_.set("Referrer-Policy", "same-origin");
        response_.set(http::field::cache_control, "no-store");
        response_.keep_alive(stays);
        if (response) {
            response_.body() = response->body;
        } else {
            // The details of other modules' errors make no sense without their names.
            const Error& why = response.error();
            const bool is_own = why.code.name.starts_with("lab.");
            const boost::json::object error{{"code", why.code.name},
                                            {"message", is_own ? why.detail : describe(why)}};
            response_.body() = boost::json::serialize(boost::json::object{{"error", error}});
        }
        response_.prepare_payload();
        stream_.expires_after(exchange_timeout);
        const HttpStep done = [self = shared_from_this(), stays](auto error, size_t) {
            if (!error && stays) self->read();
        };
        http::async_write(stream_, response_, done);
    }

    boost::beast::tcp_stream stream_;
    std::shared_ptr<const LabHandler> handler_;
    boost::beast::flat_buffer buffer_;
    std::optional<http::request_parser<http::string_body>> parser_;
    http::response<http::string_body> response_;
};

}  // namespace

struct LabServer::Inner {
    void accept() {
        acceptor.async_accept([this](boost::system::error_code error, tcp::socket socket) {
            if (error) {  // such as too many open files
                pause.expires_after(lab_accept_pause);
                return pause.async_wait([this](auto) { accept(); });
            }
            if (static_cast<size_t>(handler.use_count()) <= lab_connections_max &&
                !socket.set_option(tcp::no_delay(true), error))
                std::make_shared<LabConnection>(std::move(socket), handler)->read();
            accept();
        });
    }

    asio::io_context io{1};
    tcp::acceptor acceptor{io};
    asio::steady_timer pause{io};
    uint16_t port = 0;
    std::shared_ptr<const LabHandler> handler;
    std::thread thread;
};

LabServer::LabServer() : inner_(std::make_unique<Inner>()) {}

LabServer::~LabServer() {
    stop();
}

Result<std::unique_ptr<LabServer>> LabServer::listen(uint16_t port) {
    auto server = std::make_unique<LabServer>();
    tcp::acceptor& acceptor = server->inner_->acceptor;
    boost::system::error_code error;
    const auto loopback = asio::ip::address_v4::loopback();
    if (acceptor.open(tcp::v4(), error) ||
        acceptor.set_option(tcp::acceptor::reuse_address(true), error) ||
        (acceptor.bind({loopback, port}, error) && acceptor.bind({loopback, 0}, error)) ||
        acceptor.listen(tcp::acceptor::max_listen_connections, error))
        return fail(errc::lab_off, "it has no port: " + error.message());
    server->inner_->port = acceptor.local_endpoint().port();
    return server;
}

uint16_t LabServer::port() const {
    return inner_->port;
}

void LabServer::serve(LabHandler handler) {
    inner_->handler = std::make_shared<const LabHandler>(std::move(handler));
    inner_->accept();
    inner_->thread = std::thread([this] { inner_->io.run(); });
}

void LabServer::stop() {
    inner_->io.stop();
    if (inner_->thread.joinable()) inner_->thread.join();
}

// Browsers set these headers themselves, and let no page change them.

Status check_guards(const LabRequest& request) {
    // Any other name may be an attacker's, which now leads here (DNS rebinding). The port is free,
    // for SSH tunnels.
    const auto host =
        sockets::parse_endpoint(request.host.contains(':') ? request.host : request.host + ":80");
    if (!host || (host->host != "127.0.0.1" && host->host != "localhost"))
        return fail(errc::lab_forbidden, "use the name 127.0.0.1 or localhost");
    const bool is_page = request.method == "GET" && request.path == "/";
    // Even reading a run has an effect: it starts the load.
    const bool is_own = request.fetch_site.empty() || request.fetch_site == "same-origin" ||
                        request.fetch_site == "none";
    if ((!is_own && !is_page) ||
        (!request.origin.empty() && request.origin != "http://" + request.host))
        return fail(errc::lab_forbidden, "only the lab's own page may ask it");
    // A form of another origin cannot send this type.
    const std::string type = request.content_type.substr(0, request.content_type.find(';'));
    if (request.method == "POST" && type != "application/json")
        return fail(errc::lab_not_json, "send Content-Type: application/json");
    return {};
}

}  // namespace holdfast::app
