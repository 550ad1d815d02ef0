// The addresses of hosts: as settings write them, and as the system looks them up.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/ip/tcp.hpp>

#include "base/result.h"

namespace holdfast::sockets {

namespace errc {
inline constexpr Errc bad_endpoint{"net.bad_endpoint"};    ///< not "host:port"
inline constexpr Errc cannot_listen{"net.cannot_listen"};  ///< foreign, or not permitted
inline constexpr Errc address_in_use{"net.address_in_use"};
inline constexpr Errc unreachable{"net.unreachable"};  ///< no address is known, or none answers
inline constexpr Errc no_listener{"net.no_listener"};  ///< none accepts, and an address refuses
}  // namespace errc

/// "host:port" and "[v6]:port", as in settings.
struct Endpoint {
    std::string host;  ///< a name or a numeric address; empty: every local address
    uint16_t port = 0;
    bool operator==(const Endpoint&) const = default;
};

/// Errors: net.bad_endpoint.
Result<Endpoint> parse_endpoint(std::string_view text);
/// Puts an IPv6 address in brackets, unless it has them.
std::string endpoint_text(std::string_view host, unsigned port);
/// Names of hosts and schemes of URLs ignore the case of ASCII letters.
std::string lower_case(std::string name);

// The addresses of a name. The system's own call has no time limit and cannot be interrupted, so
// each lookup runs on a thread of its own, which nothing waits for.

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
