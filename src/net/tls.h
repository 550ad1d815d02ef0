// TLS 1.3 between nodes: a self-signed certificate, created in memory from the Ed25519 transport
// key, and trust in that key alone. No authority, no dates, no resumption, no early data.
//
// A node whose key has changed can still prove the key before it, and already the next one, to
// peers whose ledger names that. The caller's greeting has a name for the key that it expects. If
// the last call was refused, the caller uses another of its own keys.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/ssl/context.hpp>

#include "base/result.h"
#include "base/time.h"
#include "crypto/ed25519.h"

namespace holdfast::net {

namespace errc {
inline constexpr Errc tls{"net.tls"};  ///< OpenSSL rejects this node's setup
}

/// The ClientHello's random: both sides of a connection have the same value, and no others do.
using ClientRandom = FixedBytes<32, struct ClientRandomTag>;

/// What a connection carries, as agreed in the handshake. Requested blocks have their own
/// connection, so that a packet lost from many megabytes delays no vote.
enum class Channel : uint8_t {
    everything,  ///< for peers of the first release
    votes,       ///< and all else; also blocks while they have no own connection
    blocks,
};

/// How long to use traffic keys: 2^24.5 records are safe with AES-GCM. [RFC 8446 §5.5]
struct KeyLimits {
    uint64_t records = 1 << 20;  ///< of both directions; 16 GiB at most
    Duration age{3'600'000'000};
};

struct TlsSessionFreer {
    void operator()(SSL* ssl) const { SSL_free(ssl); }
};
/// The TLS state of a connection, between two buffers in memory: received bytes and bytes to send.
using TlsSession = std::unique_ptr<SSL, TlsSessionFreer>;

class Tls {
  public:
    /// Called during a handshake, before the peer has proven that it has the key.
    using IsKnown = std::function<bool(const crypto::NodePublicKey&)>;

    /// This node's former and next keys. Called if a peer seems to expect one.
    using OtherSeeds = std::function<std::vector<crypto::NodeSeed>()>;

    /// Errors: net.tls.
    static Result<std::unique_ptr<Tls>> create(const crypto::NodeSeed& seed, IsKnown is_known,
                                               KeyLimits key_limits = {}, OtherSeeds others = {});

    [[nodiscard]] boost::asio::ssl::context& context() { return context_; }
    [[nodiscard]] TlsSession server_session();
    /// `refusals`: how often in a row the peer with the key `to` has refused this node.
    [[nodiscard]] TlsSession call(const crypto::NodePublicKey& to, uint64_t refusals,
                                  Channel channel);
    [[nodiscard]] const KeyLimits& key_limits() const { return key_limits_; }

  private:
    Tls(IsKnown is_known, KeyLimits key_limits, OtherSeeds others);
    Status configure(const crypto::NodeSeed& seed);
    [[nodiscard]] TlsSession begin();
    static int on_greeting(SSL* ssl, void* tls);

    boost::asio::ssl::context context_;
    IsKnown is_known_;
    KeyLimits key_limits_;
    OtherSeeds others_;
    std::string own_name_;  ///< in the greeting of a caller that expects the present key
};

/// Returns and clears the error of the last OpenSSL call on this thread.
std::string tls_error();
/// The key that the peer has proven; only after the handshake.
std::optional<crypto::NodePublicKey> peer_key(SSL* ssl);
ClientRandom client_random(SSL* ssl);
Channel channel_of(const SSL* ssl);
/// Changes the traffic keys of both directions, from the next write on. It asks the peer to change
/// its own too, so one side that does this is enough. False: not possible now.
bool renew_keys(SSL* ssl);

}  // namespace holdfast::net
