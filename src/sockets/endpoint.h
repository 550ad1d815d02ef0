// "host:port" and "[v6]:port", as in settings.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace holdfast::sockets {

namespace errc {
inline constexpr Errc bad_endpoint{"net.bad_endpoint"};    ///< not "host:port"
inline constexpr Errc cannot_listen{"net.cannot_listen"};  ///< foreign, or not permitted
inline constexpr Errc address_in_use{"net.address_in_use"};
inline constexpr Errc unreachable{"net.unreachable"};  ///< no address is known, or none answers
inline constexpr Errc no_listener{"net.no_listener"};  ///< none accepts, and an address refuses
}  // namespace errc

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

}  // namespace holdfast::sockets
