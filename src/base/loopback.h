// Which hosts are this machine. No name is resolved.
#pragma once

#include <string_view>

namespace holdfast {

/// "127.example.org" and "127.999.0.1" are names, and can lead anywhere. "127.1" is an address.
constexpr bool is_loopback(std::string_view host) {
    if (host == "localhost" || host == "::1" || host == "[::1]") return true;
    if (!host.starts_with("127.")) return false;
    constexpr unsigned byte_max = 255, dots_max = 3;
    unsigned number = 0, dots = 0;
    bool is_octal = false;
    char before = '.';
    for (const char next : host) {
        if (next == '.') {
            if (before == '.' || ++dots > dots_max) return false;
            number = 0;
        } else {
            if (before == '.') is_octal = next == '0';
            if (next < '0' || next > (is_octal ? '7' : '9')) return false;
            number = number * 10 + static_cast<unsigned>(next - '0');
            if (number > byte_max) return false;
        }
        before = next;
    }
    return before != '.';
}

}  // namespace holdfast
