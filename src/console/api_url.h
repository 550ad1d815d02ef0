// Addresses that members name themselves. Pages link to them, and the pages' policy contains them,
// so only the characters that a host needs are accepted.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace holdfast::console {

struct HostAndPort {
    std::string_view host;
    uint16_t port = 0;

    [[nodiscard]] bool is_loopback() const;
};
/// Of "host:port". Null: anything else.
std::optional<HostAndPort> host_and_port(std::string_view endpoint);
/// Of "http://host:port" or "https://host", perhaps with a plain path that does not end in "/".
/// Null: anything else.
std::optional<HostAndPort> host_of_url(std::string_view url);

}  // namespace holdfast::console
