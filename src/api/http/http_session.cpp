// HTTP/1.1: one request at a time per connection, in order; pipelined ones wait in the buffer.
#include <array>
#include <string>
#include <string_view>

#include <boost/asio/buffer.hpp>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http.hpp>
#include <boost/beast/http/status.hpp>
#include <boost/beast/websocket/rfc6455.hpp>

#include "api/http/access.h"
#include "api/http/http_request.h"
#include "api/http/sessions.h"
#include "api/http/tls_stream.h"
#include "api/rest/console_routes.h"
#include "api/rest/rest.h"
#include "api/service/service.h"
#include "api/service/token_auth.h"
#include "base/saved_text.h"

namespace holdfast::api {
namespace {

/// An HTTP response as it is sent. Most are short and frequent, so head and body are written
/// directly into one string.
class HttpResponse {
  public:
    explicit HttpResponse(unsigned status);

    /// The value comes from this program or from a request's field, so it has no line breaks.
    void set(std::string_view name, std::string_view value);
    /// Also sets the length. `is_shown`: false for HEAD, whose response has no body.
    void set_body(std::string body, bool is_shown);
    /// Ends the head. The buffers are valid while this object exists and is not moved.
    std::array<boost::asio::const_buffer, 2> finish();

  private:
    std::string head_, body_;
};

// Writing responses.

/// Longer bodies are not copied into the string of the head.
constexpr size_t short_body_bytes = 16 * 1024;

HttpResponse::HttpResponse(unsigned status) {
    const auto reason =
        boost::beast::http::obsolete_reason(boost::beast::http::int_to_status(status));
    head_.reserve(512);
    head_.append("HTTP/1.1 ").append(std::to_string(status)).push_back(' ');
    head_.append(reason.data(), reason.size()).append("\r\n");
}

void HttpResponse::set(std::string_view name, std::string_view value) {
    head_.append(name).append(": ").append(value).append("\r\n");
}

void HttpResponse::set_body(std::string body, bool is_shown) {
    set("Content-Length", std::to_string(body.size()));
    if (is_shown) body_ = std::move(body);
}

std::array<boost::asio::const_buffer, 2> HttpResponse::finish() {
    head_.append("\r\n");
    if (body_.size() <= short_body_bytes) {
        head_.append(body_);
        body_.clear();
    }
    return {boost::asio::buffer(head_), boost::asio::buffer(body_)};
}

/// Which requests are refused because of who sends them, or over which connection: by Host, Origin,
/// the operator's token or JWT, TLS and client certificates.
struct CallerRules {
    Service& service;
    Trust trust;
    const ClientProof& proof;
    const TlsStream& connection;

    /// What the connection lacks, before any more of the request is sent over it.
    [[nodiscard]] std::optional<RestResponse> refuse_connection(const RequestHead& head) const;
    /// Null: the caller is allowed. Otherwise, an error with the value and the setting that allows
    /// it.
    [[nodiscard]] std::optional<RestResponse> refuse_caller(const RequestHead& head) const;
    /// Whether web pages of the request's origin may call. The operator's listener can do more than
    /// read and send signed transactions. So extensions may use it only if they are listed.
    [[nodiscard]] bool may_call(const RequestHead& head) const;
    /// Of a call that is allowed. The console's key gives no more rights than a reader has.
    [[nodiscard]] Trust trust_of(const RequestHead& head) const;

  private:
    [[nodiscard]] bool is_known_host(std::string_view host) const;
    [[nodiscard]] bool is_operator(const RequestHead& head) const;
};

// The rules, in the order in which a client has to meet them.

namespace http = boost::beast::http;

/// The console's files have no data, and the page that asks for the key needs them. Scripts of its
/// pages send the key with their calls.
bool may_see_console(const RequestHead& head, const ServerConfig& config) {
    const std::string_view path = target_of(head).path;
    const bool is_page = is_get(head) && is_console_path(path);
    if (is_page && is_console_file(path)) return true;
    const bool is_call = head.method() == http::verb::post && path == "/";
    if (!config.has_console || config.operator_token.empty() || (!is_page && !is_call))
        return false;
    return is_same_secret(is_page ? cookie_in(field(head, http::field::cookie), key_cookie)
                                  : bearer_token(field(head, http::field::authorization)),
                          console_key(config.operator_token));
}

RestResponse refuse_non_operator(const RequestHead& head, const Service& service) {
    const ServerConfig& config = service.config();
    if (const auto jwt = check_operator_jwt(service, head); jwt && !jwt->has_value())
        return rest_error(status_of_refusal(jwt->error()), jwt->error().code.name,
                          jwt->error().detail);
    if (config.operator_token.empty())
        return rest_error(401, "api.unauthorized", "wants an operator's certificate");
    const Target target = target_of(head);
    if (config.has_console && is_get(head) &&
        (target.path == "/" || is_console_path(target.path)) &&
        field(head, http::field::accept).contains("text/html"))
        return console_key_refusal(target.path, target.query,
                                   field(head, http::field::accept_language));
    return rest_error(401, "api.unauthorized", "wants the operator's bearer token");
}

std::optional<RestResponse> CallerRules::refuse_connection(const RequestHead& head) const {
    const auto& tls = service.config().tls;
    if (tls == nullptr) return std::nullopt;
    if (connection.tls() == nullptr) {
        const bool is_allowed = (tls->rules().allows_local_http && connection.is_local()) ||
                                service.readers().is_own(pass_in(head));
        if (is_allowed) return std::nullopt;
        return rest_error(400, "api.https_needed",
                          "this port has HTTPS: write https:// in place of http://");
    }
    const std::string refused = proof.refused(std::time(nullptr));
    if (!refused.empty())
        return rest_error(403, "api.certificate_refused", "the client's certificate: " + refused);
    if (!tls->rules().is_client_required || !proof.name.empty()) return std::nullopt;
    return rest_error(403, "api.certificate_refused", "clients need a certificate here");
}

bool CallerRules::may_call(const RequestHead& head) const {
    const std::string_view origin = field(head, http::field::origin);
    return origin_allowed(origin, target_of(head).host, service.config().origins_allowed) ||
           (trust == Trust::anyone && is_extension(origin));
}

/// With a name that is not in the certificate, no browser would have sent the request.
bool CallerRules::is_known_host(std::string_view host) const {
    if (host_allowed(host, service.config().hosts_allowed)) return true;
    return connection.tls() != nullptr &&
           service.config().tls->certificate()->names(host.substr(0, host.find(':')));
}

bool CallerRules::is_operator(const RequestHead& head) const {
    const ServerConfig& config = service.config();
    if (proof.is_operator) return true;
    if (const auto jwt = check_operator_jwt(service, head)) return jwt->has_value();
    if (config.operator_token.empty() && config.tls != nullptr && config.tls->knows_operators())
        return false;
    return token_allowed(field(head, http::field::authorization), config.operator_token);
}

Trust CallerRules::trust_of(const RequestHead& head) const {
    return trust == Trust::operators && !is_operator(head) ? Trust::anyone : trust;
}

std::optional<RestResponse> CallerRules::refuse_caller(const RequestHead& head) const {
    const ServerConfig& config = service.config();
    const Target target = target_of(head);
    // Monitors and load balancers use names. A page whose name resolves to this machine could only
    // read the node's condition here: nothing about any account, and without any effect.
    const bool is_probe = is_get(head) && (target.path == "/health" || target.path == "/live" ||
                                           target.path == "/metrics");
    constexpr size_t shown_max = 256;
    std::optional<RestResponse> refusal;
    if (head.count(http::field::host) == 0 && head.version() >= 11) {
        refusal = rest_error(400, "api.no_host", "HTTP/1.1 requires a Host header");
    } else if (!is_probe && !is_known_host(target.host)) {
        refusal = rest_error(403, "api.host_forbidden",
                             fmt::format("the Host \"{}\" is not among api.hosts_allowed, which "
                                         "guards against DNS rebinding: if this node has that "
                                         "name, list it there. `holdfast dev` and `explore` have "
                                         "the option --allow-host",
                                         cut_text(target.host, shown_max)));
    } else if (!may_call(head)) {
        refusal = rest_error(403, "api.origin_forbidden",
                             fmt::format("pages of \"{}\" may not call here: api.origins_allowed "
                                         "lists those that may. `holdfast dev` and `explore` have "
                                         "the option --allow-origin",
                                         cut_text(field(head, http::field::origin), shown_max)));
    } else if (!config.has_console && is_console_path(target.path)) {
        return rest_error(404, "api.no_such_route", "this node has api.console = false");
    } else if (trust == Trust::operators && head.method() != http::verb::options &&
               !is_operator(head) && !may_see_console(head, config)) {
        refusal = refuse_non_operator(head, service);
    }
    if (refusal) ++service.metrics().requests_forbidden;
    return refusal;
}

}  // namespace

namespace beast = boost::beast;
namespace http = beast::http;
namespace asio = boost::asio;

namespace {

constexpr size_t usual_request_bytes = 4096;

class HttpSession final : public PendingRequests, public std::enable_shared_from_this<HttpSession> {
  public:
    HttpSession(std::shared_ptr<Service> service, asio::ip::tcp::socket socket, Trust trust,
                bool is_refused)
        : service_(std::move(service)),
          stream_(std::move(socket)),
          timer_(stream_.get_executor()),
          trust_(trust),
          is_refused_(is_refused) {
        // With an empty buffer, the first read would get only a few hundred bytes.
        buffer_.reserve(usual_request_bytes);
        service_->drain().on_connected(service_->now());
        set_response_due(service_->drain().has_begun());  // its request is about to come
    }
    ~HttpSession() override {
        end_request();
        set_response_due(false);
        if (!handed_over_) --service_->metrics().connections_open;
    }
    HttpSession(const HttpSession&) = delete;
    HttpSession& operator=(const HttpSession&) = delete;

    void start();
    // For a request to a route.
    void expire(const Error& why) override {
        dispatch_rest(rest_error(503, why.code.name, why.detail));
    }
    void abandon() override {}

  private:
    void greet();
    void on_handshake(beast::error_code error);
    void read();
    void read_head();
    void on_head(beast::error_code error);
    void await_keys(Instant deadline);
    void accept_body();
    void read_body();
    void on_body(beast::error_code error);
    bool skip_empty_lines();
    void refuse_head(RestResponse refusal);
    void refuse_read(beast::error_code error);
    /// The rules for this client.
    [[nodiscard]] CallerRules rules() const { return {*service_, trust_, proof_, stream_}; }
    void route();
    void route_rest(Consistency consistency);
    void upgrade(Consistency consistency);
    void serve_options();
    void dispatch_rpc(std::string text);
    void dispatch_rest(RestResponse response);
    HttpResponse make_response(unsigned status, std::string_view content_type, std::string body);
    std::string_view date();
    void send(HttpResponse response);
    void on_sent(beast::error_code error);
    void linger();
    [[nodiscard]] bool is_too_late() const;
    void end_request();
    void set_response_due(bool is_due);
    void wait_at_most(std::chrono::milliseconds time_limit);
    void stop_waiting();

    std::shared_ptr<Service> service_;
    ClientStream stream_;
    asio::steady_timer timer_;  ///< for a request
    beast::flat_buffer buffer_{http_header_bytes_max + 64 * 1024};
    std::optional<http::request_parser<http::string_body>> parser_;
    HttpRequest request_;
    std::optional<HttpResponse> response_;
    std::string date_;
    std::time_t date_at_ = 0;  ///< the time in `date_`
    std::array<char, 4096> discarded_{};
    size_t lingering_reads_ = 0;
    uint64_t sequence_ = 0;  ///< of the present request: late responses have an older one
    uint64_t waits_ = 0;     ///< tells the present wait from one that has just ended
    std::optional<Service::ActiveExchanges::iterator> place_;  ///< while a route works
    Trust trust_;
    ClientProof proof_;  ///< the client's certificate
    bool is_refused_;
    bool is_late_ = false;     ///< the client took too long for its request
    bool is_counted_ = false;  ///< Drain has accepted the present request
    bool is_response_due_ = false;
    bool responded_ = false;
    bool close_ = false;
    bool handed_over_ = false;
};

// Not a recursion: each handler runs from the event loop, after its call has returned.
// NOLINTBEGIN(misc-no-recursion)

/// Waits for the first byte, which shows whether the client uses TLS.
void HttpSession::start() {
    if (service_->config().tls == nullptr) return read();
    wait_at_most(is_refused_ ? refused_connection_timeout : idle_timeout);
    stream_.socket().async_wait(asio::ip::tcp::socket::wait_read,
                                [self = shared_from_this()](beast::error_code error) {
                                    if (!error) self->greet();
                                });
}

void HttpSession::greet() {
    stop_waiting();
    if (!stream_.offers_tls()) return read();
    stream_.expires_after(is_refused_ ? refused_connection_timeout : handshake_timeout);
    // A handshake costs as much as many requests, so these have their turns in between.
    stream_.handshake(
        service_->config().tls->certificate()->server_session(),
        [service = service_](TlsStream::Step step) { service->take_turn(std::move(step)); },
        [self = shared_from_this()](beast::error_code e, size_t) { self->on_handshake(e); });
}

void HttpSession::on_handshake(beast::error_code error) {
    ServerTls& tls = *service_->config().tls;
    ++(error ? tls.handshakes_failed : tls.handshakes);
    if (error) return;
    proof_ = tls.proof_of(stream_.tls());
    read();
}

void HttpSession::read() {
    ++sequence_;
    responded_ = false;
    is_late_ = false;
    // Not the stream's own timer, which closes the socket: half a request should get a response.
    stream_.expires_never();
    wait_at_most(is_refused_ ? refused_connection_timeout : idle_timeout);
    read_head();
}

void HttpSession::read_head() {
    parser_.emplace();
    parser_->header_limit(http_header_bytes_max);
    parser_->body_limit(service_->config().request_bytes_max);
    http::async_read_header(
        stream_, buffer_, *parser_,
        [self = shared_from_this()](beast::error_code error, size_t) { self->on_head(error); });
}

void HttpSession::wait_at_most(std::chrono::milliseconds time_limit) {
    timer_.expires_after(time_limit);
    // The read keeps the session alive. The timer must not, in case the client has gone.
    timer_.async_wait([weak = weak_from_this(), wait = ++waits_](beast::error_code error) {
        const auto self = weak.lock();
        if (error || self == nullptr || wait != self->waits_) return;
        self->is_late_ = true;
        self->stream_.cancel();
    });
}

void HttpSession::stop_waiting() {
    ++waits_;
    timer_.cancel();
}

void HttpSession::on_head(beast::error_code error) {
    if (error == http::error::bad_method && skip_empty_lines()) return read_head();
    if (error) return refuse_read(error);
    set_response_due(true);
    const RequestHead& head = parser_->get();
    // A node must not be restarted only because other clients use all connections.
    const bool is_liveness_check = is_get(head) && target_of(head).path == "/live";
    if (is_refused_ && !is_liveness_check) {
        RestResponse refusal =
            rest_error(503, "api.too_many_connections",
                       fmt::format("{} connections are open, as many as api.connections_max allows",
                                   service_->config().connections_max));
        return refuse_head(std::move(refusal));
    }
    if (auto refusal = rules().refuse_connection(head)) return refuse_head(std::move(*refusal));
    if (auto refusal = refuse_framing(head)) return refuse_head(std::move(*refusal));
    if (is_refused_ || !request_missing_key(*service_, head, trust_)) return accept_body();
    stop_waiting();
    await_keys(service_->now() + issuer_timeout);
}

// An issuer may sign with a key as soon as it publishes it. Only this connection waits.
void HttpSession::await_keys(Instant deadline) {
    if (service_->now() >= deadline || !service_->config().tokens->key_state().is_fetching)
        return accept_body();
    timer_.expires_after(tick_interval);
    timer_.async_wait([self = shared_from_this(), deadline](beast::error_code error) {
        if (!error) self->await_keys(deadline);
    });
}

void HttpSession::accept_body() {
    const RequestHead& head = parser_->get();
    if (parser_->is_done()) return on_body({});
    wait_at_most(std::chrono::milliseconds(service_->config().receive_timeout_ms));
    // curl and others wait for permission before they send a large body, so a refused client learns
    // it now. HTTP/1.0 has no such wait. [RFC 9112 §9.3]
    const bool expects_continue = head.version() >= 11 && buffer_.size() == 0 &&
                                  beast::iequals(head[http::field::expect], "100-continue");
    if (!expects_continue) return read_body();
    if (auto refusal = rules().refuse_caller(head)) return refuse_head(std::move(*refusal));
    static constexpr std::string_view continue_line = "HTTP/1.1 100 Continue\r\n\r\n";
    asio::async_write(stream_, asio::buffer(continue_line),
                      [self = shared_from_this()](beast::error_code failed, size_t) {
                          if (!failed) self->read_body();
                      });
}

void HttpSession::read_body() {
    http::async_read(
        stream_, buffer_, *parser_,
        [self = shared_from_this()](beast::error_code error, size_t) { self->on_body(error); });
}

// Old clients end a body with an empty line that is not in its length. [RFC 9112 §2.2]
bool HttpSession::skip_empty_lines() {
    const auto data = buffer_.data();
    const std::string_view text(static_cast<const char*>(data.data()), data.size());
    const size_t end = std::min(text.find_first_not_of("\r\n"), text.size());
    buffer_.consume(end);
    return end > 0;
}

/// The rest after this head is not read, so the connection ends with the response.
void HttpSession::refuse_head(RestResponse refusal) {
    close_ = true;
    request_ = parser_->release();
    request_.body().clear();
    dispatch_rest(std::move(refusal));
}

// Responds to an invalid request with the error, if the client may still read it.
void HttpSession::refuse_read(beast::error_code error) {
    const size_t limit = service_->config().request_bytes_max;
    if (error == http::error::body_limit) {
        const std::string why = fmt::format("request body of more than {} bytes", limit);
        if (target_of(parser_->get()).path != "/")
            return refuse_head(rest_error(413, "api.body_too_large", why));
        // Clients that ignore the reason would retry after a 413. (docs/reference/rpc-details.md)
        close_ = true;
        request_ = parser_->release();
        request_.body().clear();
        return dispatch_rpc(rpc_error_body(rpc_code::invalid_request, why));
    }
    if (error == http::error::header_limit)
        return refuse_head(rest_error(431, "api.header_too_large", "headers of more than 16 KiB"));
    if (is_late_ && parser_->got_some())
        return refuse_head(
            rest_error(408, "api.request_timeout", "the rest of the request did not come in time"));
    const bool gone = error == http::error::end_of_stream ||
                      error == http::error::partial_message ||
                      error.category() == asio::error::get_system_category() ||
                      error.category() == asio::error::get_misc_category();
    if (!gone) return refuse_head(rest_error(400, "api.bad_http", error.message()));
    stop_waiting();
    stream_.end_sending();
}

void HttpSession::on_body(beast::error_code error) {
    if (error) return refuse_read(error);
    stop_waiting();
    request_ = parser_->release();
    ++service_->metrics().http_requests;
    close_ = is_refused_ || !request_.keep_alive();
    is_counted_ = service_->drain().begin_request();
    if (auto refusal = rules().refuse_caller(request_)) return dispatch_rest(std::move(*refusal));
    route();
}

// The gateway finishes its own clients' requests through this server.
bool HttpSession::is_too_late() const {
    return !is_counted_ && !service_->readers().is_own(pass_in(request_));
}

void HttpSession::end_request() {
    if (std::exchange(is_counted_, false)) service_->drain().end_request(service_->now());
}

void HttpSession::set_response_due(bool is_due) {
    if (std::exchange(is_response_due_, is_due) == is_due) return;
    if (is_due)
        ++service_->responses_due();
    else
        --service_->responses_due();
}

void HttpSession::route() {
    if (request_.method() == http::verb::options) return serve_options();
    const auto consistency = consistency_of(request_);
    if (!consistency)
        return dispatch_rest(rest_error(400, "api.bad_consistency",
                                        "Holdfast-Consistency is latest or linearizable"));
    if (beast::websocket::is_upgrade(request_)) return upgrade(*consistency);
    if (request_.method() != http::verb::post || target_of(request_).path != "/")
        return route_rest(*consistency);

    const Caller caller{.trust = rules().trust_of(request_),
                        .consistency = *consistency,
                        .subscriber = nullptr,
                        .refusal = refuse_reader(*service_, request_, trust_, proof_),
                        .has_gone =
                            [weak = weak_from_this()] {
                                const auto self = weak.lock();
                                return self == nullptr || self->stream_.has_ended();
                            },
                        .is_web3py = is_from_web3py(request_),
                        .is_too_late = is_too_late()};
    // The response comes on the loop's thread, perhaps long after the client has disconnected.
    serve_rpc(*service_, request_.body(), caller, [self = shared_from_this()](std::string text) {
        self->dispatch_rpc(std::move(text));
    });
}

void HttpSession::route_rest(Consistency consistency) {
    const Target target = target_of(request_);
    RestRequest request;
    request.method = is_get(request_) ? "GET" : std::string(request_.method_string());
    request.path = target.path;
    request.query = target.query;
    request.body = std::move(request_.body());
    request.host = target.host;
    request.language = field(request_, http::field::accept_language);
    request.wants_page = service_->config().has_console &&
                         field(request_, http::field::accept).contains("text/html");
    request.caller = {.trust = trust_,
                      .consistency = consistency,
                      .subscriber = nullptr,
                      .refusal = refuse_reader(*service_, request_, trust_, proof_),
                      .is_too_late = is_too_late()};
    // The service keeps this session alive. The reply does not: the backend may keep it after the
    // loop has ended, and a socket must not exist longer than the loop.
    const Duration timeout = std::chrono::milliseconds(service_->config().request_timeout_ms);
    auto& live = service_->live();
    place_ =
        live.insert(live.end(), {service_->now() + timeout + expiry_grace, shared_from_this()});
    serve_rest(
        *service_, std::move(request),
        [service = service_, weak = weak_from_this(), sequence = sequence_](RestResponse response) {
            service->dispatch([weak, sequence, response = std::move(response)]() mutable {
                const auto self = weak.lock();
                if (self != nullptr && sequence == self->sequence_)
                    self->dispatch_rest(std::move(response));
            });
        });
}

void HttpSession::upgrade(Consistency consistency) {
    const std::string_view path = target_of(request_).path;
    if (path != "/" && path != "/ws")
        return dispatch_rest(rest_error(404, "api.no_such_route", "WebSocket is at / and at /ws"));
    if (!is_counted_) return dispatch_rest(rest_unavailable(too_late_error()));
    handed_over_ = true;
    start_websocket_session(service_, std::move(stream_), std::move(request_), trust_,
                            std::move(proof_), consistency);
}

// A browser's preflight request, or any client's question for the methods. The origin is allowed,
// or the request would have failed earlier. [Fetch standard §3.2.2]
void HttpSession::serve_options() {
    HttpResponse response = make_response(204, "", {});
    response.set("Access-Control-Allow-Methods", "GET, POST, OPTIONS");
    // All headers are allowed: tracers and libraries add their own, and none can do harm here.
    std::string headers = "Content-Type, Authorization, Holdfast-Consistency";
    const auto requested = field(request_, http::field::access_control_request_headers);
    if (!requested.empty()) headers.append(", ").append(requested);
    response.set("Access-Control-Allow-Headers", headers);
    response.set("Access-Control-Max-Age", "600");
    // Some browsers ask before a public page may access a private address.
    if (request_.count("Access-Control-Request-Private-Network") > 0)
        response.set("Access-Control-Allow-Private-Network", "true");
    RestRequest rest_request;
    rest_request.method = "OPTIONS";
    rest_request.path = target_of(request_).path;
    rest_request.caller.trust = trust_;
    // No route has this method, so the reply comes at once, with the methods that exist.
    serve_rest(*service_, std::move(rest_request), [&](const RestResponse& refusal) {
        response.set("Allow", allow_header(target_of(request_).path, refusal.allow));
    });
    send(std::move(response));
}

// JSON-RPC errors have status 200: clients retry after other statuses.
void HttpSession::dispatch_rpc(std::string text) {
    if (text.empty()) return send(make_response(204, "", {}));
    send(make_response(200, "application/json", std::move(text)));
}

void HttpSession::dispatch_rest(RestResponse rest_response) {
    HttpResponse response = make_response(rest_response.status, rest_response.content_type,
                                          std::move(rest_response.body));
    if (!rest_response.allow.empty())
        response.set("Allow", allow_header(target_of(request_).path, rest_response.allow));
    if (!rest_response.policy.empty()) {
        response.set("Content-Security-Policy", rest_response.policy);
        response.set("X-Content-Type-Options", "nosniff");
        response.set("Referrer-Policy", "no-referrer");
        response.set("Cache-Control",
                     rest_response.content_type.starts_with("text/html") ? "no-store" : "no-cache");
    }
    if (rest_response.status == 401)  // [RFC 6750 §3]
        response.set("WWW-Authenticate", oidc::is_jwt(pass_in(request_))
                                             ? R"(Bearer error="invalid_token")"
                                             : "Bearer");
    if (rest_response.status == 503) response.set("Retry-After", "1");
    send(std::move(response));
}

HttpResponse HttpSession::make_response(unsigned status, std::string_view content_type,
                                        std::string body) {
    HttpResponse response(status);
    response.set("Date", date());
    if (!content_type.empty()) response.set("Content-Type", content_type);
    // Also for errors: a page that may call the API may also read why it was refused.
    const std::string_view origin = field(request_, http::field::origin);
    if (!origin.empty() && rules().may_call(request_)) {
        response.set("Access-Control-Allow-Origin", origin);
        response.set("Access-Control-Expose-Headers",
                     "Holdfast-Head-Age-Ms, Holdfast-Instance, Retry-After");
    }
    response.set("Vary", "Origin");
    response.set("Holdfast-Head-Age-Ms", std::to_string(service_->head_age_ms()));
    response.set("Holdfast-Instance", to_hex0x(service_->backend().instance().view()));
    if (service_->drain().has_begun()) close_ = true;
    // HTTP/1.0 closes the connection by default. [RFC 9112 §9.3]
    if (close_)
        response.set("Connection", "close");
    else if (request_.version() < 11)
        response.set("Connection", "keep-alive");
    if (status != 204) response.set_body(std::move(body), request_.method() != http::verb::head);
    return response;
}

std::string_view HttpSession::date() {
    if (const std::time_t now = std::time(nullptr); now != date_at_) {
        date_at_ = now;
        date_ = http_date(now);
    }
    return date_;
}

void HttpSession::send(HttpResponse response) {
    if (responded_) return;
    responded_ = true;
    stop_waiting();
    if (const auto place = std::exchange(place_, std::nullopt)) service_->live().erase(*place);
    response_.emplace(std::move(response));
    stream_.expires_after(send_timeout);
    asio::async_write(
        stream_, response_->finish(),
        [self = shared_from_this()](beast::error_code e, size_t) { self->on_sent(e); });
}

void HttpSession::on_sent(beast::error_code error) {
    response_.reset();
    end_request();
    set_response_due(false);
    if (error) return;
    if (!close_) return read();
    stream_.end_sending();
    stream_.expires_after(std::chrono::seconds(2));
    linger();
}

// Closing with unread bytes would send a reset, which can overtake the response. [RFC 9112 §9.6]
void HttpSession::linger() {
    constexpr size_t lingering_reads_max = 2048;
    if (++lingering_reads_ > lingering_reads_max) return;
    stream_.async_read_some(asio::buffer(discarded_),
                            [self = shared_from_this()](beast::error_code error, size_t) {
                                if (!error) self->linger();
                            });
}

// NOLINTEND(misc-no-recursion)
}  // namespace

std::optional<Consistency> consistency_of(const HttpRequest& request) {
    const auto wanted_level = request["Holdfast-Consistency"];
    if (wanted_level.empty()) return Consistency::usual;
    if (beast::iequals(wanted_level, "latest")) return Consistency::latest;
    if (beast::iequals(wanted_level, "linearizable")) return Consistency::linearizable;
    return std::nullopt;
}

bool is_from_web3py(const HttpRequest& request) {
    return field(request, http::field::user_agent).starts_with("web3.py/");
}

void start_http_session(const std::shared_ptr<Service>& service, asio::ip::tcp::socket socket,
                        Trust trust) {
    std::make_shared<HttpSession>(service, std::move(socket), trust, false)->start();
}

void refuse_connection(const std::shared_ptr<Service>& service, asio::ip::tcp::socket socket,
                       Trust trust) {
    std::make_shared<HttpSession>(service, std::move(socket), trust, true)->start();
}

}  // namespace holdfast::api
