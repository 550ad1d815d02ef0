// Which hosts are this machine. No name is resolved.
#pragma once

#include <string_view>

namespace holdfast {

/// "127.example.org" is a name, and can lead anywhere.
constexpr bool is_loopback(std::string_view host) {
    return host == "localhost" || host == "::1" || host == "[::1]" ||
           (host.starts_with("127.") &&
            host.find_first_not_of("0123456789.") == std::string_view::npos);
}

}  // namespace holdfast
