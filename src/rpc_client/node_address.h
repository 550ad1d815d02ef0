// The address of a node's API, as people type it and settings contain it.
#pragma once

#include <string>
#include <string_view>

#include "sockets/endpoint.h"

namespace holdfast::rpc_client {

struct NodeAddress {
    std::string endpoint;  ///< "host:port", but not checked
    std::string pass;      ///< for nodes that answer only readers (api/wire/pass.h); empty: none
    bool is_https = false;
    /// File with certificates that this connection also trusts; empty: none. If the node's own is
    /// among them, its name does not matter.
    std::string ca = {};
    // For a proxy in front of the node, as the URL has them. Each may be empty.
    std::string user = {};   ///< "name:password"
    std::string path = {};   ///< not only "/"
    std::string query = {};  ///< without `pass` and `ca`

    /// All of it, for other code that connects there. Messages show only the endpoint.
    [[nodiscard]] std::string text() const;

    /// Errors: errc::rpc_unreachable.
    [[nodiscard]] Result<sockets::Endpoint> host_and_port() const;
    // The parts of a request.
    [[nodiscard]] std::string target() const;
    [[nodiscard]] std::string host_header() const;
    [[nodiscard]] std::string authorization() const;  ///< empty: none
};

/// "host:port", or a URL as curl and viem take it. In its query, "pass=..." and "ca=FILE" are for
/// this program. A URL with another scheme than http, https, ws or wss has no valid endpoint.
NodeAddress node_address(std::string_view typed);
/// For messages: `typed`, with `instead` in place of its "name:password@". The
/// address may follow a "NAME=".
std::string without_password(std::string_view typed, std::string_view instead = "***@");

}  // namespace holdfast::rpc_client
