// WebSocket: many requests in flight, responses in the order they are ready, and notifications.
#include <deque>

#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/websocket.hpp>

#include "api/http/sessions.h"
#include "api/http/websocket_pipe.h"
#include "base/saved_text.h"

namespace holdfast::api {

namespace beast = boost::beast;
namespace websocket = beast::websocket;
namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds close_timeout{5};
constexpr size_t close_reason_bytes_max = 123;  // [RFC 6455 §5.5]
/// After so many pings without a sign of life, the client counts as gone, whatever TCP reports.
constexpr unsigned silent_pings_max = 3;
/// The most bytes written at once. A ping may have to wait for them. With the frames' heads, they
/// mostly fit the 64 KiB that Asio gives to one system call.
constexpr size_t write_bytes_max = size_t{60} * 1024;

class WebsocketSession : public Subscriber, public std::enable_shared_from_this<WebsocketSession> {
  public:
    WebsocketSession(std::shared_ptr<Service> service, ClientStream stream, HttpRequest request,
                     Trust trust, ClientProof proof, Consistency consistency)
        : service_(std::move(service)),
          stream_(WebsocketPipe(std::move(stream))),
          cut_(stream_.get_executor()),
          ping_timer_(stream_.get_executor()),
          request_(std::move(request)),
          trust_(trust),
          proof_(std::move(proof)),
          consistency_(consistency) {
        ++service_->metrics().websockets_open;
    }
    ~WebsocketSession() override {
        --service_->metrics().websockets_open;
        --service_->metrics().connections_open;
    }
    WebsocketSession(const WebsocketSession&) = delete;
    WebsocketSession& operator=(const WebsocketSession&) = delete;

    void start() {
        auto timeouts = websocket::stream_base::timeout::suggested(beast::role_type::server);
        // The session's own timeout tells a slow client from a silent one: see on_ping_timer.
        timeouts.idle_timeout = websocket::stream_base::none();
        timeouts.keep_alive_pings = false;
        stream_.set_option(timeouts);
        stream_.read_message_max(service_->config().request_bytes_max);
        stream_.auto_fragment(false);
        stream_.text(true);
        stream_.async_accept(request_, [self = shared_from_this()](beast::error_code error) {
            if (error) return;
            self->service_->add_websocket(self);
            self->read();
            self->await_ping_timer();
        });
    }

    void push(std::shared_ptr<const std::string> message) override {
        if (!end_if_no_reader()) send(std::move(message));
    }
    void go_away() override {
        is_leaving_ = true;
        leave_if_done();
    }
    void end_at_gap(std::string_view why) override {
        if (!closing_) close(websocket::close_code::try_again_later, why);
    }

  private:
    void read();
    void send(std::shared_ptr<const std::string> message);
    [[nodiscard]] bool end_if_no_reader();
    void on_message(beast::error_code error);
    void write();
    void write_ready();
    void on_written(beast::error_code error);
    void close(websocket::close_code code, std::string_view why);
    void leave_if_done();
    void gone();
    void await_ping_timer();
    void on_ping_timer();
    [[nodiscard]] bool has_activity();

    std::shared_ptr<Service> service_;
    websocket::stream<WebsocketPipe<ClientStream>> stream_;
    asio::steady_timer cut_, ping_timer_;
    HttpRequest request_;
    beast::flat_buffer buffer_;
    std::deque<TextFrames::Message> queue_;
    TextFrames leaving_;  ///< from the queue; its bytes count until they are written
    size_t queue_bytes_ = 0;
    size_t in_flight_ = 0, in_flight_bytes_ = 0;  ///< pending requests
    uint64_t received_ = 0, sent_ = 0;            ///< bytes at the last ping
    unsigned silent_pings_ = 0;
    Trust trust_;
    ClientProof proof_;
    Consistency consistency_;
    bool reading_ = false;
    bool writing_ = false;
    bool pinging_ = false;
    bool is_leaving_ = false;  ///< the server ends
    bool closing_ = false;
};

// Not a recursion: each handler runs from the event loop.
// NOLINTBEGIN(misc-no-recursion)
void WebsocketSession::read() {
    // Not reading slows down clients that send, or cause, more than the server or they can handle.
    if (closing_ || is_leaving_ || reading_ || in_flight_ >= websocket_in_flight_max ||
        in_flight_bytes_ >= service_->config().request_bytes_max ||
        queue_bytes_ > websocket_queue_bytes_max / 2)
        return;
    reading_ = true;
    stream_.async_read(buffer_, [self = shared_from_this()](beast::error_code error, size_t) {
        self->on_message(error);
    });
}

void WebsocketSession::on_message(beast::error_code error) {
    if (error) return gone();
    if (trust_ == Trust::operators && end_if_no_reader()) return;
    ++service_->metrics().websocket_messages;
    ++in_flight_;
    const auto data = buffer_.data();
    in_flight_bytes_ += data.size();
    const bool is_counted = service_->drain().begin_request();
    const Caller caller{.trust = trust_,
                        .consistency = consistency_,
                        .subscriber = std::static_pointer_cast<Subscriber>(shared_from_this()),
                        .refusal = refuse_reader(*service_, request_, trust_, proof_),
                        .has_gone =
                            [weak = weak_from_this()] {
                                const auto self = weak.lock();
                                return self == nullptr || self->closing_;
                            },
                        .is_web3py = is_from_web3py(request_),
                        .is_too_late = !is_counted};
    serve_rpc(*service_, {static_cast<const char*>(data.data()), data.size()}, caller,
              [self = shared_from_this(), bytes = data.size(), is_counted](std::string text) {
                  if (is_counted) self->service_->drain().end_request(self->service_->now());
                  --self->in_flight_;
                  self->in_flight_bytes_ -= bytes;
                  if (!text.empty())
                      self->send(std::make_shared<const std::string>(std::move(text)));
                  self->read();
                  self->leave_if_done();
              });
    buffer_.consume(buffer_.size());
    // Only now: a response may be ready at once, and the next read must not start into a buffer
    // that is about to be emptied.
    reading_ = false;
    read();
}
// NOLINTEND(misc-no-recursion)

/// A client that subscribed as a reader, or connected as the operator, may have lost that right.
bool WebsocketSession::end_if_no_reader() {
    if (closing_ || (held() == 0 && trust_ != Trust::operators)) return closing_;
    const auto refusal = refuse_reader(*service_, request_, trust_, proof_);
    if (!refusal) return false;
    const std::string why = message_of(*refusal);
    close(websocket::close_code::policy_error,
          cut_text(why, std::min(why.find(';'), close_reason_bytes_max)));
    return true;
}

void WebsocketSession::send(std::shared_ptr<const std::string> message) {
    if (closing_) return;
    queue_bytes_ += message->size();
    queue_.push_back(std::move(message));
    if (queue_bytes_ > websocket_queue_bytes_max && writing_) {
        ++service_->metrics().subscribers_dropped;
        return close(websocket::close_code::policy_error, "too slow: notices pile up unread");
    }
    write();
}

void WebsocketSession::write() {
    if (writing_ || queue_.empty()) return;
    writing_ = true;
    // Later: responses are often ready at the same time, and then one write sends them all.
    service_->post([self = shared_from_this()] { self->write_ready(); });
}

// Bypasses Beast, which would need a system call for each message.
void WebsocketSession::write_ready() {
    if (closing_ || !stream_.is_open()) return;
    leaving_ = TextFrames::take(queue_, write_bytes_max);
    stream_.next_layer().async_write_some(
        leaving_.buffers(),
        [self = shared_from_this()](beast::error_code error, size_t) { self->on_written(error); });
}

void WebsocketSession::on_written(beast::error_code error) {
    writing_ = false;
    if (error) return gone();
    queue_bytes_ -= leaving_.message_bytes();
    leaving_ = {};
    if (closing_) return;
    write();
    read();
    leave_if_done();
}

void WebsocketSession::leave_if_done() {
    if (is_leaving_ && !closing_ && !writing_ && in_flight_ == 0)
        close(websocket::close_code::going_away, "the node is stopping");
}

// The close frame cannot overtake a half-written message to a client that does not read. So it gets
// some time, and then the connection is cut.
void WebsocketSession::close(websocket::close_code code, std::string_view why) {
    closing_ = true;
    service_->post([self = shared_from_this(), code, reason = std::string(why)] {
        self->gone();
        self->cut_.expires_after(close_timeout);
        self->cut_.async_wait(
            [self](beast::error_code) { beast::get_lowest_layer(self->stream_).close(); });
        self->stream_.async_close({code, reason},
                                  [self](beast::error_code) { self->cut_.cancel(); });
    });
}

void WebsocketSession::gone() {
    closing_ = true;
    service_->hub().drop(*this);
}

// Proxies close connections that are silent for a minute, some after half a minute. A ping at each
// ping keeps bytes moving in both directions.
void WebsocketSession::await_ping_timer() {
    ping_timer_.expires_after(std::chrono::milliseconds(service_->config().websocket_ping_ms));
    ping_timer_.async_wait([weak = weak_from_this()](beast::error_code error) {
        const auto self = weak.lock();
        if (!error && self != nullptr && !self->closing_) self->on_ping_timer();
    });
}

/// A long response on a slow connection delays the ping and its reply, but then bytes are sent.
/// While the server does not read, perhaps because too much is pending, it cannot receive any.
bool WebsocketSession::has_activity() {
    const Meter& meter = beast::get_lowest_layer(stream_).meter();
    const bool has_received = std::exchange(received_, meter.received()) != meter.received();
    const bool taken = std::exchange(sent_, meter.sent()) != meter.sent();
    return has_received || (writing_ && taken) || (!writing_ && !reading_);
}

void WebsocketSession::on_ping_timer() {
    if (end_if_no_reader()) return;
    silent_pings_ = has_activity() ? 0 : silent_pings_ + 1;
    if (silent_pings_ >= silent_pings_max) {
        gone();
        return beast::get_lowest_layer(stream_).close();
    }
    if (!pinging_) {
        pinging_ = true;
        stream_.async_ping(
            {}, [self = shared_from_this()](beast::error_code) { self->pinging_ = false; });
    }
    await_ping_timer();
}

}  // namespace

void start_websocket_session(const std::shared_ptr<Service>& service, ClientStream stream,
                             HttpRequest request, Trust trust, ClientProof proof,
                             Consistency consistency) {
    std::make_shared<WebsocketSession>(service, std::move(stream), std::move(request), trust,
                                       std::move(proof), consistency)
        ->start();
}

}  // namespace holdfast::api
