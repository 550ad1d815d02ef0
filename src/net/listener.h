// Accepts connections. It limits the number of pending handshakes, and the rate of each address. So
// strangers cost a limited number of handshakes a second.
#pragma once

#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>

#include "net/link.h"

namespace holdfast::net {

/// The handshakes that one address may start at once, and each second: enough for a peer behind a
/// flapping link, or for a test network on one machine; a tenth of a core at worst.
inline constexpr unsigned accept_burst = 256;
inline constexpr unsigned accepts_per_second = 128;
/// The number of addresses whose rate is remembered; above it, all are forgotten.
inline constexpr size_t accept_addresses_max = 1024;
/// The number of unfinished handshakes whose random is remembered.
inline constexpr size_t dropped_handshakes_max = 1024;

class Listener final : public Connection::Handler {
  public:
    /// Gets each connection that has proven a known key.
    using Admit = std::function<void(const std::shared_ptr<Connection>&)>;

    Listener(LinkContext& shared, Admit admit);

    /// Errors: net.bad_endpoint, net.cannot_listen.
    Status listen(const std::string& endpoint);
    void stop();
    [[nodiscard]] uint16_t port() const { return port_; }
    /// Whether an unfinished handshake has this random. One that was dropped here counts too: its
    /// dialer can still finish.
    [[nodiscard]] bool has_seen(const ClientRandom& random) const;

  private:
    struct Port {
        tcp::acceptor acceptor;
        boost::asio::steady_timer retry;
    };
    struct Pending {
        std::shared_ptr<Connection> connection;
        boost::asio::ip::address address;
    };
    struct Bucket {
        double tokens = accept_burst;
        Instant filled_at{};
    };

    void on_established(Connection& connection) override;
    void on_bytes(Connection& connection, ByteView bytes) override;
    void on_written(Connection& connection) override;
    void on_ended(Connection& connection, const std::string& why) override;

    void accept(Port& bound);
    void start_handshake(tcp::socket socket);
    bool within_rate(const boost::asio::ip::address& address);
    void make_space(const boost::asio::ip::address& address);
    std::shared_ptr<Connection> remove(const Connection& connection);
    void drop(Connection& connection);
    void log_refusal(const std::string& remote, std::string_view why);

    LinkContext& shared_;
    Admit admit_;
    std::list<Port> ports_;  ///< one for each address
    uint16_t port_ = 0;
    std::list<Pending> pending_;  ///< oldest first
    std::deque<ClientRandom> dropped_;
    std::map<boost::asio::ip::address, Bucket> buckets_;
    LogGate log_gate_;
};

}  // namespace holdfast::net
