// The link to one peer: dialing, choosing between connections, moving the session's bytes.
#include "net/link.h"

#include <chrono>

#include <boost/asio/post.hpp>

namespace holdfast::net {
namespace {

using boost::system::error_code;

/// The most bytes given to the socket at once. A consensus message may have to wait for them.
constexpr size_t write_bytes_max = 2 * session::frame_bytes_max;

/// After this time, the status names the lookup as the cause. A later answer is still used.
constexpr Duration lookup_timeout = 5s;

/// How often a node checks which node answers at its own endpoint.
constexpr Duration own_dial_interval = 20s;

/// Log lines of a link in `link_log_interval`; one that keeps flapping has only one.
constexpr uint64_t link_log_lines_max = 6;

/// How often to check that the node that answered at an address is still connected.
constexpr Duration address_dial_interval = 2s;
/// A peer that did not answer for half a minute is dialed seldom: once it is back, it dials itself.
constexpr uint64_t failures_max = 60;
constexpr Duration dead_dial_interval = 5s;

/// For the limit on callers, a message counts as so many bytes more, and so does each read.
constexpr size_t caller_message_bytes = 2048;
constexpr size_t caller_messages_in_read_max = 256;
/// A caller may be this far ahead of its rate.
constexpr Duration caller_burst = 50ms;

std::string suppressed_text(uint64_t silent) {
    return silent == 0 ? "" : fmt::format(" ({} more since the last line)", silent);
}

}  // namespace

LinkContext::LinkContext(NetworkConfig config_in, Network::Callbacks callbacks_in, Logger logger_in,
                         Turn* first_turn)
    : config(std::move(config_in)),
      callbacks(std::move(callbacks_in)),
      logger(std::move(logger_in)),
      own_key(crypto::NodeKey(config.transport_seed).public_key()),
      turn(first_turn) {}

Instant LinkContext::now() {
    const auto since = std::chrono::steady_clock::now().time_since_epoch();
    return Instant(std::chrono::duration_cast<Duration>(since));
}

session::Identity LinkContext::fresh_identity() {
    session::Identity identity = config.identity;
    identity.incarnation += links_made++;
    return identity;
}

Link::Link(LinkContext& shared, Peer peer, Channel channel)
    : shared_(shared),
      peer_(std::move(peer)),
      channel_(channel),
      session_(shared.fresh_identity(), peer_.id, shared.config.limits),
      backoff_({.first = shared.config.backoff_first,
                .cap = shared.config.backoff_cap,
                .failures_max = failures_max,
                .dead = dead_dial_interval},
               shared.config.identity.incarnation ^ peer_.id.value),
      dialer_(shared.io),
      dial_timer_(shared.io),
      session_timer_(shared.io),
      log_gate_(shared.config.link_log_interval, link_log_lines_max),
      failure_gate_(shared.config.link_log_interval, link_log_lines_max) {}

void Link::start() {
    dial();
}

// NOLINTNEXTLINE(misc-no-recursion): the link for blocks has no further one
void Link::stop() {
    if (blocks_) blocks_->stop();
    stopped_ = true;
    stop_dialing();
    session_timer_.cancel();
    if (current_) current_->close();
    current_.reset();
    session_.disconnected();
}

// NOLINTNEXTLINE(misc-no-recursion): the link for blocks has no further one
void Link::move_to(const std::string& endpoint) {
    if (blocks_) blocks_->move_to(endpoint);
    if (endpoint == peer_.endpoint) return;
    peer_.endpoint = endpoint;
    if (current_ || channel_ == Channel::blocks) return;
    stop_dialing();
    backoff_.reset();
    dial();
}

void Link::reconnect() {
    if (blocks_) blocks_->start_over();
    start_over();
}

void Link::start_over() {
    stop_dialing();
    backoff_.reset();
    if (!current_) return dial_after(Duration{0});
    current_->close();
    lost("its detour has changed");
}

// Dialing.

Link& Link::blocks() {
    if (!blocks_) blocks_ = std::make_shared<Link>(shared_, peer_, Channel::blocks);
    return *blocks_;
}

bool Link::can_send_now() {
    if (session_.is_connected()) return true;
    if (!dial_pending_ && LinkContext::now() >= dial_again_at_) dial();
    return false;
}

void Link::dial_after(Duration delay) {
    if (channel_ == Channel::blocks) dial_again_at_ = LinkContext::now() + delay;
    if (stopped_ || peer_.endpoint.empty() || channel_ == Channel::blocks) return;
    dial_pending_ = true;
    dial_timer_.expires_after(delay);
    dial_timer_.async_wait([weak = weak_from_this(), number = dial_number_](error_code error) {
        const auto self = weak.lock();
        if (error || !self) return;
        const auto turn = self->shared_.turn.take();
        if (self->dial_number_ == number) self->dial();
    });
}

void Link::dial() {
    dial_pending_ = false;
    if (shared_.is_own(peer_) && dialing_) {
        dialing_->close();
        dialing_.reset();
    }
    if (stopped_ || current_ || dialing_ || peer_.endpoint.empty()) return;
    if (!responder_key_.is_zero() && shared_.is_connected(responder_key_))
        return dial_after(address_dial_interval);
    auto endpoint = sockets::parse_endpoint(peer_.endpoint);
    if (const auto detour = shared_.detours.find(peer_.id); detour != shared_.detours.end())
        endpoint = sockets::Endpoint{.host = "127.0.0.1", .port = detour->second};
    if (endpoint && endpoint->host.empty())
        endpoint = fail(sockets::errc::bad_endpoint, "an endpoint to call needs a host");
    if (!endpoint) {
        last_error_ = {endpoint.error().code, describe(endpoint.error())};
        shared_.logger.warn("net", "peer {} cannot be called: {}; correct its endpoint", peer_.id,
                            last_error_.detail);
        return;
    }
    dial_pending_ = true;
    dialer_.dial(*endpoint,
                 {.lookup_timeout = lookup_timeout,
                  .connect_timeout = shared_.config.connect_timeout,
                  .skipped = dials_failed_},
                 [weak = weak_from_this(), number = dial_number_](Result<tcp::socket> socket) {
                     const auto self = weak.lock();
                     if (!self) return;
                     const auto turn = self->shared_.turn.take();
                     if (self->dial_number_ == number) self->on_dialed(std::move(socket));
                 });
}

void Link::on_dialed(Result<tcp::socket> socket) {
    dial_pending_ = false;
    if (current_) return;
    if (!socket) return dial_failed(socket.error().detail, socket.error().code);
    dialing_ = std::make_shared<Connection>(
        std::move(*socket), *shared_.tls, shared_.turn,
        shared_.tls->call(peer_.transport_key, refusals_, channel_), Side::dialed, *this);
    // The handshake may fail at once, and then `dialing_` lets go of the connection.
    std::shared_ptr(dialing_)->start_handshake(shared_.config.handshake_timeout);
}

void Link::stop_dialing() {
    ++dial_number_;
    dial_pending_ = false;
    dial_timer_.cancel();
    dialer_.cancel();
    if (dialing_) dialing_->close();
    dialing_.reset();
}

void Link::dial_failed(const std::string& why, Errc code) {
    ++dials_failed_;
    // No answer, or not reachable from here: so no copy of this node answers there either.
    if (shared_.is_own(peer_)) return dial_after(own_dial_interval);
    if (channel_ != Channel::blocks && (why != last_error_.detail || !is_failure_logged_)) {
        const auto silent = failure_gate_.pass(LinkContext::now());
        is_failure_logged_ = silent.has_value();
        if (silent)
            shared_.logger.info("net", "peer {} at {} cannot be reached: {}{}", peer_.id,
                                peer_.endpoint, why, suppressed_text(*silent));
    }
    last_error_ = {code, why};
    dial_after(backoff_.next());
}

// Choosing a connection.

void Link::on_established(Connection& connection) {
    const auto self = connection.shared_from_this();
    const auto key = connection.key();
    if (shared_.is_own(peer_)) {
        if (key == shared_.own_key) shared_.own_key_responded(connection, peer_);
        // Closed only at the next dial, or this node's own listener would log a failed handshake.
        return dial_after(own_dial_interval);
    }
    if (LinkContext::is_address(peer_)) {
        dialing_.reset();
        backoff_.reset();
        responder_key_ = key.value_or(crypto::NodePublicKey{});
        dial_after(address_dial_interval);
        return shared_.stranger_responded(self);
    }
    if (key != peer_.transport_key) {
        dialing_.reset();
        if (key == shared_.own_key) shared_.own_key_responded(connection, peer_);
        connection.close();
        return dial_failed(key == shared_.own_key ? "the endpoint answers with this node's own key"
                                                  : "the endpoint answers with another peer's key");
    }
    dialing_.reset();
    if (channel_ == Channel::blocks && connection.channel() != channel_) {
        connection.close();
        return dial_failed("the peer knows of no links for blocks");
    }
    take(self);
}

void Link::adopt(const std::shared_ptr<Connection>& connection) {
    (connection->channel() == Channel::blocks ? blocks() : *this).take(connection);
}

bool Link::is_preferred(const Connection& connection) const {
    const bool we_are_lower = shared_.config.identity.self < peer_.id;
    return (connection.side() == Side::dialed) == we_are_lower;
}

void Link::take(const std::shared_ptr<Connection>& connection) {
    // A dial cancelled here is not complete on this side. The dialing side completes first, so the
    // peer cannot have closed its own connection in favour of this one.
    stop_dialing();
    const Instant now = LinkContext::now();
    if (current_) {
        const bool racing = now - current_since_ < shared_.config.handshake_timeout;
        if (racing && is_preferred(*current_) && !is_preferred(*connection))
            return connection->close();
        current_->close();
        report_link(false);
    }
    current_ = connection;
    current_since_ = now;
    session::Output greeting = session_.connected(now);
    current_->write(*greeting.frames.front());
    current_->start_reading(*this);
    arm();
}

void Link::on_ended(Connection& connection, const std::string& why) {
    if (&connection == current_.get()) return lost(why);
    dialing_.reset();
    dial_failed(why);
}

void Link::lost(const std::string& why, Errc code) {
    current_.reset();
    session_.disconnected();
    last_error_ = {code, why};
    report_link(false);
    arm();
    // After a stable link, dialing again at once is right. After one that ended at once, it would
    // cause a storm. The node with the lower id dials first, so that two dials seldom cross.
    const bool stood = LinkContext::now() - current_since_ >= shared_.config.backoff_cap;
    if (stood) backoff_.reset();
    refusals_ = stood ? 0 : refusals_ + 1;
    // A copy of this node has run and stopped.
    if (!stood && session_.is_replaced())
        session_.reinitialize(shared_.fresh_identity().incarnation);
    const bool at_once = stood && shared_.config.identity.self < peer_.id;
    dial_after(at_once ? Duration{0} : backoff_.next());
}

void Link::report_link(bool up) {
    const bool changed = std::exchange(up_, up) != up;
    if (channel_ == Channel::blocks) {
        logged_up_ = up;
        return;
    }
    if (const auto changes = log_gate_.admit(LinkContext::now(), changed)) {
        logged_up_ = up;
        const std::string more = suppressed_text(*changes - 1);
        if (up)
            shared_.logger.info("net", "peer {} connected ({} {}){}", peer_.id,
                                current_->side() == Side::dialed ? "called" : "came from",
                                current_->remote(), more);
        else
            shared_.logger.info("net", "peer {} disconnected: {}{}", peer_.id, last_error_.detail,
                                more);
    }
    if (changed && shared_.callbacks.link_changed)
        shared_.reports.emplace_back(
            [&to = shared_.callbacks, id = peer_.id, up] { to.link_changed(id, up); });
}

// Moving bytes.

// While this node does not read, TCP holds the peer back, at no cost here. But one read can bring
// thousands of tiny messages.
void Link::limit_caller(Connection& connection, size_t bytes, session::Output& output) {
    const uint64_t rate = shared_.config.caller_bytes_per_second_max;
    if (rate == 0 || !peer_.endpoint.empty()) return;
    output.messages.resize(std::min(output.messages.size(), caller_messages_in_read_max));
    const uint64_t cost = bytes + (output.messages.size() + 1) * caller_message_bytes;
    const Instant now = LinkContext::now();
    paid_until_ = std::max(paid_until_, now) +
                  Duration(1s) * static_cast<int64_t>(cost) / static_cast<int64_t>(rate);
    connection.pause_reading(paid_until_ - now - caller_burst);
}

void Link::on_bytes(Connection& connection, ByteView bytes) {
    session::Output output = session_.received(LinkContext::now(), bytes);
    limit_caller(connection, bytes.size(), output);
    apply(std::move(output));
    write_due();
    arm();
}

void Link::on_written(Connection& /*connection*/) {
    write_due();
    arm();
}

// NOLINTNEXTLINE(misc-no-recursion): the link for blocks has no further one
void Link::send(env::Priority priority, Buffer message) {
    if (priority == env::Priority::bulk && may_use_blocks_link() && blocks().can_send_now())
        return blocks_->send(priority, std::move(message));
    apply(session_.send(LinkContext::now(), priority, std::move(message)));
}

void Link::pump() {
    write_due();
    if (blocks_) blocks_->write_due();
}

// Not a recursion: each handler runs from the event loop.
// NOLINTBEGIN(misc-no-recursion)
void Link::write_due() {
    if (!current_ || current_->writing()) return;
    session::Output output = session_.writable(LinkContext::now(), write_bytes_max);
    if (output.frames.empty()) return;
    const Bytes& frames = *output.frames.front();
    current_->write(frames);
    arm();
    // More may be due, but first read what the peers have sent.
    if (frames.size() + session::frame_bytes_max <= write_bytes_max || current_->writing()) return;
    boost::asio::post(shared_.io, [weak = weak_from_this()] {
        const auto self = weak.lock();
        if (!self) return;
        const auto turn = self->shared_.turn.take();
        self->write_due();
    });
}
// NOLINTEND(misc-no-recursion)

void Link::apply(session::Output output) {
    if (!up_ && session_.is_connected()) {
        last_error_ = {};
        report_link(true);
    }
    if (!output.messages.empty() && shared_.callbacks.received)
        shared_.reports.emplace_back([&to = shared_.callbacks, id = peer_.id,
                                      messages = std::move(output.messages)]() mutable {
            for (Buffer& message : messages) to.received(id, std::move(message));
        });
    if (output.recovery_notice && shared_.callbacks.recovery_notice)
        shared_.reports.emplace_back(
            [&to = shared_.callbacks, id = peer_.id, notice = output.recovery_notice] {
                to.recovery_notice(id, notice);
            });
    if (output.other_id != NodeId{} && shared_.callbacks.other_id_seen)
        shared_.reports.emplace_back(
            [&to = shared_.callbacks, id = output.other_id, key = peer_.transport_key] {
                to.other_id_seen({.id = id, .transport_key = key, .endpoint = {}});
            });
    if (!output.close || !current_) return;
    const std::string remote = current_->remote();
    current_->close();
    const std::string why = describe(*output.close);
    // The peer sees only the end of the stream: the reason is only in this log.
    if (output.close->code != session::errc::silent)
        if (const auto silent = failure_gate_.pass(LinkContext::now()))
            shared_.logger.warn("net", "peer {} at {} refused: {}{}", peer_.id, remote, why,
                                suppressed_text(*silent));
    lost(why, output.close->code);
}

// Optimization: the timer is only ever moved to an earlier time. If it fires before a deadline that
// has moved, it is set again. So a busy link sets it some fifty times a second, not for each frame.
void Link::arm() {
    auto deadline = session_.deadline();
    // Without a session, the timer fires only to log that the peer is disconnected.
    if (!deadline && up_ != logged_up_)
        deadline = LinkContext::now() + shared_.config.link_log_interval;
    if (!deadline || stopped_ || (armed_for_ && *armed_for_ <= *deadline)) return;
    armed_for_ = deadline;
    session_timer_.expires_after(std::max(*deadline - LinkContext::now(), Duration{0}));
    session_timer_.async_wait([weak = weak_from_this()](error_code error) {
        const auto self = weak.lock();
        if (error || !self) return;
        const auto turn = self->shared_.turn.take();
        if (!self->stopped_) self->on_timer();
    });
}

void Link::on_timer() {
    armed_for_.reset();
    apply(session_.tick(LinkContext::now()));
    report_link(up_);  // the last change may not be logged yet
    write_due();
    arm();
}

PeerInfo Link::info() const {
    PeerInfo info{.id = peer_.id,
                  .endpoint = peer_.endpoint,
                  .connected = session_.is_connected(),
                  .last_error = last_error_.detail,
                  .last_error_code = last_error_.code,
                  .keys_renewed = current_ ? current_->keys_renewed() : 0,
                  .counters = session_.counters()};
    if (blocks_) info.counters += blocks_->session_.counters();
    return info;
}

}  // namespace holdfast::net
