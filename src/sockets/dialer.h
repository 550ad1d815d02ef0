// Connects to a host. Each address of its name gets a try, and a silent one delays the next only
// briefly [RFC 8305]. The lookup has a deadline, and delays only the calls of this dialer.
#pragma once

#include <functional>
#include <memory>

#include <boost/asio/io_context.hpp>

#include "base/time.h"
#include "sockets/endpoint.h"

namespace holdfast::sockets {

struct DialOptions {
    Duration lookup_timeout;
    Duration connect_timeout;  ///< for all addresses together
    /// So many addresses move to the end of the order. An address can accept connections and still
    /// be the wrong one: a caller that notices this raises the number.
    size_t skipped = 0;
};

/// Any thread may call it. Destroy it before `io`.
class Dialer {
  public:
    /// Errors: errc::unreachable, errc::no_listener, with the cause for each address of a name.
    using Done = std::move_only_function<void(Result<tcp::socket>)>;

    explicit Dialer(boost::asio::io_context& io, Resolve resolve = resolve_name);
    ~Dialer();
    Dialer(const Dialer&) = delete;
    Dialer& operator=(const Dialer&) = delete;

    /// Calls `done` once, later, on the only thread that runs `io`. Calls for one name share a
    /// lookup, and an answer that comes too late for all of them serves the next.
    void dial(Endpoint endpoint, DialOptions how, Done done);
    /// The pending calls fail.
    void cancel();

  private:
    class Calls;
    boost::asio::io_context& io_;
    std::shared_ptr<Calls> calls_;
};

/// Blocks, and runs `io`, which must have no other work.
Result<tcp::socket> dial_now(boost::asio::io_context& io, const Endpoint& endpoint,
                             DialOptions how);

}  // namespace holdfast::sockets
