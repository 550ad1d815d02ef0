// The listeners: Ethereum JSON-RPC over HTTP and WebSocket, a small REST API, health and metrics;
// and a second listener for the operator's methods.
#pragma once

#include <memory>

#include "api/service/backend.h"
#include "api/service/server_config.h"
#include "api/wire/rpc_error.h"
#include "base/log.h"

namespace holdfast::api {

/// Has its own threads: loops for sockets, and workers.
class Server {
  public:
    virtual ~Server() = default;
    /// Errors: errc::cannot_listen.
    static Result<std::unique_ptr<Server>> start(ServerConfig config, Backend& backend,
                                                 Logger logger);
    [[nodiscard]] virtual uint16_t port() const = 0;
    [[nodiscard]] virtual uint16_t operator_port() const = 0;
    /// From now on, it answers new requests with node.stopped, except those for its condition. It
    /// finishes the others.
    virtual void drain() = 0;
    /// After `drain`: no client is waiting, or about to send a request.
    [[nodiscard]] virtual bool is_drained() const = 0;
    /// Answers the requests that are left with node.stopped, and closes all connections. After it
    /// returns, the server does not use the backend.
    virtual void stop() = 0;
};

/// Whether the machine's own name opens a listener for clients to other hosts. What has public keys
/// or private data is opened to others only by an address.
inline bool opens_by_hostname(const chain::Genesis& genesis) {
    return !genesis.dev && !genesis.traits().is_private;
}

}  // namespace holdfast::api
