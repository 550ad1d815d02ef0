// Listens at a host. A name stands for all of its addresses that this machine has.
#pragma once

#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "sockets/endpoint.h"

namespace holdfast::sockets {

/// Debian's installer gives the machine's own name the address 127.0.1.1, and other systems give it
/// 127.0.0.1. Other machines know another address for that name, which this one cannot look up.
enum class HostnameBinding : uint8_t {
    everywhere,  ///< such a name stands for all addresses of this machine
    as_found,    ///< it stands for the loopback address
};

struct BoundSockets {
    std::vector<tcp::acceptor> acceptors;  ///< at least one
    uint16_t port = 0;                     ///< of all
    /// For the operator: the addresses that a name stands for. Empty: the host is an address.
    std::string meaning;
    bool is_own_name_everywhere = false;
};

struct Names {
    Resolve resolve = resolve_name;
    std::string own;  ///< of this machine; empty: the system's
};

/// An empty host is 0.0.0.0. Errors: errc::address_in_use, errc::cannot_listen; their details do
/// not repeat the endpoint.
Result<BoundSockets> listen_at(boost::asio::io_context& io, const Endpoint& endpoint,
                               HostnameBinding own_name, const Names& names = {});

/// The same connection in another context. It is closed if the system refuses that.
tcp::socket move_to(boost::asio::io_context& io, tcp::socket socket);

}  // namespace holdfast::sockets
