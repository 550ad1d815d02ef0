// Which hosts are this machine. No name is resolved.
#pragma once

#include <cstdint>
#include <string_view>

namespace holdfast {

/// "127.example.org" and "127.999.0.1" are names, and can lead anywhere. As for inet_aton, the last
/// number of an address fills the remaining bytes ("127.1"), and a leading 0 means octal.
constexpr bool is_loopback(std::string_view host) {
    if (host == "localhost" || host == "::1" || host == "[::1]") return true;
    if (!host.starts_with("127.")) return false;
    uint64_t number = 0, number_max = UINT32_MAX, base = 10;
    char before = '.';
    for (const char next : host) {
        if (next == '.') {
            if (before == '.' || number > UINT8_MAX || number_max == UINT8_MAX) return false;
            number = 0;
            number_max >>= 8;
        } else {
            if (before == '.') base = next == '0' ? 8 : 10;
            const auto digit = static_cast<uint64_t>(next - '0');
            number = number * base + digit;
            if (digit >= base || number > number_max) return false;
        }
        before = next;
    }
    return before != '.';
}

}  // namespace holdfast
