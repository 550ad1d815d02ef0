// The sockets below the sessions: TCP with TLS 1.3, in which both sides prove their transport keys,
// and no early data. Peers must have the keys that the ledger's member list names.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/log.h"
#include "crypto/ed25519.h"
#include "env/transport.h"
#include "session/session.h"

namespace holdfast::net {

struct Peer {
    NodeId id;
    crypto::NodePublicKey transport_key;
    std::string endpoint;  ///< "host:port"; empty: it dials this node
    bool operator==(const Peer&) const = default;
};

/// The id of a node that has none in the ledger. It follows from the transport key, is above all
/// ids that operators choose, and is small enough for every JSON reader.
NodeId number_of(const crypto::NodePublicKey& transport_key);

struct NetworkConfig {
    session::Identity identity;
    crypto::NodeSeed transport_seed;
    /// This node's former and next keys, for peers whose ledger names one of those. Called by the
    /// thread that handles connections at that time; null: none.
    std::function<std::vector<crypto::NodeSeed>()> other_seeds;
    std::string listen;  ///< "host:port"
    session::Limits limits;
    /// Threads, over which the peers are spread. Always one, if unknown nodes are allowed.
    size_t loops = 1;
    size_t connections_pending_max = 64;  ///< connections in their handshake
    Duration handshake_timeout{5'000'000};
    /// A machine that is off or cut off does not answer at all. The system repeats its attempt
    /// after 1 s, then 2, 4, 8: a new dial reaches a machine that is back sooner.
    Duration connect_timeout{2'000'000};
    Duration backoff_first{20'000}, backoff_cap{500'000};
    /// How often a flapping link is logged.
    Duration link_log_interval{60'000'000};
    /// A connection changes its keys after so many TLS records, and after this time.
    uint64_t key_records_max = 1 << 20;
    Duration key_age_max{3'600'000'000};
    /// How many unknown nodes may be connected at once; 0: only peers.
    size_t strangers_max = 0;
    std::vector<std::string> addresses;  ///< "host:port" to dial, if unknown nodes are allowed
    /// How fast this node reads from each peer that has no endpoint; 0: no limit.
    uint64_t caller_bytes_per_second_max = 0;
};

struct PeerInfo {
    NodeId id;
    std::string endpoint;
    bool connected = false;
    std::string last_error;     ///< why the last connection ended or failed; empty if none
    Errc last_error_code = {};  ///< its name; empty if it has none
    uint64_t keys_renewed = 0;  ///< by this side, on the present connection
    session::Counters counters;
};

/// Callbacks come on the threads of its loops, and must not block. Those about one peer come one at
/// a time, in order.
class Network : public env::Transport {
  public:
    struct Callbacks {
        std::function<void(NodeId from, Buffer message)> received;
        std::function<void(NodeId peer, bool connected)> link_changed;
        /// The peer's ledger recovered after a lost quorum: session::RecoveryNotice.
        std::function<void(NodeId from, Buffer recoveries)> recovery_notice;
        /// Another process proved this node's own transport key: a second copy of this node runs.
        std::function<void(std::string where)> own_key_seen;
        /// A copy of this node answers at the endpoint that the ledger has for this node. The
        /// members expect the node there, so this process is the surplus one.
        std::function<void(std::string where)> own_endpoint_taken;
        /// A node has proved its key, and has given itself another id than expected. It is refused
        /// until `set_peers` names it. Only with unknown nodes allowed can the key be a new one.
        std::function<void(const Peer&)> other_id_seen = {};
    };

    /// Errors: net.cannot_listen.
    static Result<std::unique_ptr<Network>> start(NetworkConfig config, std::vector<Peer> peers,
                                                  const Callbacks& callbacks, const Logger& logger);

    /// Thread-safe. The next `flush` sends the message. One to an unknown or absent peer waits in
    /// its bounded queue or is dropped.
    void send(NodeId to, env::Priority priority, Buffer message) override = 0;
    /// Thread-safe. Call it after any number of `send`, whose messages then leave together.
    virtual void flush() = 0;
    /// Thread-safe. Replaces all peers, and closes the links to removed ones.
    virtual void set_peers(std::vector<Peer> peers) = 0;
    /// Thread-safe.
    [[nodiscard]] virtual std::vector<PeerInfo> peers() const = 0;
    [[nodiscard]] virtual uint16_t port() const = 0;
    /// Stops the threads. No callback follows.
    virtual void stop() = 0;
};

}  // namespace holdfast::net
