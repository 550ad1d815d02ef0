// The link to one peer: its session, the one connection that carries it, and the dialing of a new
// one.
//
// Both sides may dial. The first complete connection is used. If two are complete at about the same
// time, both sides keep the one that the node with the lower id dialed, so they never close both.
// After that time, a new connection proves that the peer has lost the old one, and replaces it.
//
// The link has another link for blocks, which is not reported. That one dials when there is
// something to send. While it has no connection, blocks use the main link.
#pragma once

#include <memory>

#include <boost/asio/io_context.hpp>

#include "base/log.h"
#include "base/retry.h"
#include "net/connection.h"
#include "net/detours.h"
#include "net/network.h"
#include "session/session.h"
#include "sockets/dialer.h"

namespace holdfast::net {

/// What the links of one loop share. Only the thread that has the turn may use it.
struct LinkContext {
    LinkContext(NetworkConfig config_in, Network::Callbacks callbacks_in, Logger logger_in,
                Turn* first_turn);

    NetworkConfig config;
    Network::Callbacks callbacks;
    Logger logger;
    crypto::NodePublicKey own_key;
    boost::asio::io_context io{1};
    Turn turn;
    /// Calls of `callbacks` that follow the present handler. Only the loop's thread uses them.
    std::vector<std::move_only_function<void()>> reports;
    std::shared_ptr<Tls> tls;
    DialOverrides detours;
    /// A dialed endpoint has this node's own key: it is a copy of this node, or this process.
    std::function<void(Connection&, const Peer& called)> own_key_responded;
    /// A new link to a peer remembers nothing of the last one, but the peer may still have its half
    /// of that session. The new incarnation tells the peer that the old session is over.
    [[nodiscard]] session::Identity fresh_identity();
    uint64_t links_made = 0;
    /// A node answered at an address that no known peer has.
    std::function<void(const std::shared_ptr<Connection>&)> stranger_responded;
    std::function<bool(const crypto::NodePublicKey&)> is_connected;
    /// A link that only dials an address, whatever node answers there.
    [[nodiscard]] static bool is_address(const Peer& peer) { return peer.id == NodeId{}; }
    /// The link that dials this node's own registered endpoint, to check which node answers there.
    [[nodiscard]] bool is_own(const Peer& peer) const { return peer.id == config.identity.self; }

    [[nodiscard]] static Instant now();
};

class Link final : public Connection::Handler, public std::enable_shared_from_this<Link> {
  public:
    Link(LinkContext& shared, Peer peer, Channel channel = Channel::votes);

    void start();
    /// Ends the link: no callback follows.
    void stop();
    /// A connection from the peer, which proved the peer's key.
    void adopt(const std::shared_ptr<Connection>& connection);
    void move_to(const std::string& endpoint);
    /// Closes the connection, and dials at once.
    void reconnect();
    void send(env::Priority priority, Buffer message);
    /// Writes pending frames, if the connection has room.
    void pump();

    [[nodiscard]] const Peer& peer() const { return peer_; }
    [[nodiscard]] bool has_connection() const { return current_ != nullptr; }
    [[nodiscard]] PeerInfo info() const;

  private:
    void on_established(Connection& connection) override;
    void on_bytes(Connection& connection, ByteView bytes) override;
    void on_written(Connection& connection) override;
    void on_ended(Connection& connection, const std::string& why) override;

    /// The link for blocks, created when it is first needed.
    Link& blocks();
    /// Whether the peer supports links for blocks.
    [[nodiscard]] bool may_use_blocks_link() const {
        return session_.is_connected() && current_->channel() == Channel::votes;
    }
    /// For a link for blocks: whether it can send now. If not, it dials.
    [[nodiscard]] bool can_send_now();
    void write_due();
    void start_over();
    void dial();
    void dial_after(Duration delay);
    void on_dialed(Result<tcp::socket> socket);
    void stop_dialing();
    void dial_failed(const std::string& why, Errc code = {});
    void take(const std::shared_ptr<Connection>& connection);
    void lost(const std::string& why, Errc code = {});
    void limit_caller(Connection& connection, size_t bytes, session::Output& output);
    void apply(session::Output output);
    void arm();
    void on_timer();
    void report_link(bool up);
    [[nodiscard]] bool is_preferred(const Connection& connection) const;

    LinkContext& shared_;
    Peer peer_;
    Channel channel_;
    std::shared_ptr<Link> blocks_;  ///< null: not needed yet
    Instant dial_again_at_{};       ///< for a link for blocks
    session::Session session_;
    Retry backoff_;
    std::shared_ptr<Connection> current_;
    std::shared_ptr<Connection> dialing_;
    sockets::Dialer dialer_;
    uint64_t dial_number_ = 0;   ///< tells the results of old and new calls apart
    bool dial_pending_ = false;  ///< waiting for `dialer_`, or for `dial_timer_`
    size_t dials_failed_ = 0;    ///< after each, another address of the peer's name comes first
    Instant current_since_{};
    Instant paid_until_{};  ///< at the permitted rate, what the peer has sent would take until then
    uint64_t refusals_ = 0;  ///< connections in a row that ended at once
    boost::asio::steady_timer dial_timer_, session_timer_;
    std::optional<Instant> armed_for_;
    Error last_error_;  ///< its detail is the whole text; its code is empty if it has no name
    crypto::NodePublicKey responder_key_;  ///< key of the node that last answered at an address
    bool up_ = false, logged_up_ = false, stopped_ = false;
    bool is_failure_logged_ = true;  ///< the last failure was logged, or equals the one before
    LogGate log_gate_, failure_gate_;
};

}  // namespace holdfast::net
