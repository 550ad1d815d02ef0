// No name is resolved here.
#include "console/api_url.h"

#include <algorithm>
#include <charconv>

#include "base/loopback.h"

namespace holdfast::console {
namespace {

bool is_host(std::string_view host) {
    constexpr size_t bytes_max = 200;
    if (host.empty() || host.size() > bytes_max) return false;
    if (host.starts_with('[') && host.ends_with(']'))
        return host.find_first_not_of("0123456789abcdefABCDEF.:", 1) == host.size() - 1;
    return host.find_first_not_of(
               "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-") ==
           std::string_view::npos;
}

bool is_path(std::string_view path) {
    constexpr size_t bytes_max = 100;
    return path.size() <= bytes_max && !path.ends_with('/') &&
           path.find_first_not_of(
               "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_~/") ==
               std::string_view::npos;
}

}  // namespace

bool HostAndPort::is_loopback() const {
    return holdfast::is_loopback(host);
}

std::optional<HostAndPort> host_and_port(std::string_view endpoint) {
    const size_t colon = endpoint.rfind(':');
    if (colon == std::string_view::npos) return std::nullopt;
    HostAndPort place{.host = endpoint.substr(0, colon)};
    const std::string_view digits = endpoint.substr(colon + 1);
    const char* last = std::to_address(digits.end());
    const auto [end, error] = std::from_chars(std::to_address(digits.begin()), last, place.port);
    if (error != std::errc{} || end != last || !is_host(place.host)) return std::nullopt;
    return place;
}

std::optional<HostAndPort> host_of_url(std::string_view url) {
    constexpr uint16_t http_port = 80, https_port = 443;
    const bool is_https = url.starts_with("https://");
    if (!is_https && !url.starts_with("http://")) return std::nullopt;
    std::string_view rest = url.substr(url.find('/') + 2);
    const std::string_view path = rest.substr(std::min(rest.find('/'), rest.size()));
    if (!is_path(path)) return std::nullopt;
    rest.remove_suffix(path.size());
    if (is_host(rest)) return HostAndPort{.host = rest, .port = is_https ? https_port : http_port};
    return host_and_port(rest);
}

}  // namespace holdfast::console
