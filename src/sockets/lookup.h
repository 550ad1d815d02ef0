// The addresses of a name. The system's own call has no time limit and cannot be interrupted, so
// each lookup runs on a thread of its own, which nothing waits for.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include <boost/asio/ip/tcp.hpp>

#include "sockets/endpoint.h"

namespace holdfast::sockets {

using boost::asio::ip::tcp;
using Addresses = std::vector<tcp::endpoint>;

/// Further addresses of a name are ignored.
inline constexpr size_t addresses_max = 16;

/// May block. Returns at least one address. Errors: errc::unreachable.
using Resolve = std::function<Result<Addresses>(const Endpoint&)>;
/// As this machine is set up: its hosts file, then DNS. The preferred address comes first.
Result<Addresses> resolve_name(const Endpoint& endpoint);

/// Null if the host is a name.
std::optional<tcp::endpoint> as_address(const Endpoint& endpoint);
/// Calls `on_result` once, on any thread, perhaps long after the caller has given up.
void start_lookup(const Resolve& resolve, const Endpoint& endpoint,
                  const std::function<void(Result<Addresses>)>& on_result);
/// For a caller that has given up.
Error late_lookup();

}  // namespace holdfast::sockets
