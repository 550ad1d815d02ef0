// What browsers may do: which pages may call the API, and who may see the console.
#include "api/http/access.h"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

#include "api/service/reader_auth.h"
#include "crypto/hash.h"

namespace holdfast::api {
namespace {

char lower(char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

bool same_name(std::string_view a, std::string_view b) {
    return std::ranges::equal(a, b, {}, lower, lower);
}

bool starts_with_name(std::string_view text, std::string_view start) {
    return same_name(text.substr(0, start.size()), start);
}

/// "name:8545" and "[::1]:8545" without the port, the brackets and a closing dot.
std::string_view without_port(std::string_view host) {
    if (host.starts_with('[')) {
        const size_t end = host.find(']');
        return end == std::string_view::npos ? host : host.substr(1, end - 1);
    }
    // Two colons and no brackets: an IPv6 address, as users write it in the list.
    if (std::ranges::count(host, ':') == 1) host = host.substr(0, host.find(':'));
    if (host.ends_with('.')) host.remove_suffix(1);
    return host;
}

/// The name of an entry, which may be copied from the address line of a browser.
std::string_view listed_name(std::string_view entry) {
    if (const size_t scheme = entry.find("://"); scheme != std::string_view::npos)
        entry = entry.substr(scheme + 3);
    return without_port(entry.substr(0, entry.find('/')));
}

bool is_digit(char c) {
    return c >= '0' && c <= '9';
}

bool is_ip_address(std::string_view host_header) {
    if (host_header.starts_with('[')) return true;
    const std::string_view host = without_port(host_header);
    if (host.empty() || std::ranges::count(host, '.') != 3) return false;
    // No top-level domain is all digits: four dotted numbers are never a name. [RFC 3696 §2]
    return std::ranges::all_of(host, [](char c) { return is_digit(c) || c == '.'; });
}

/// Browsers leave out the default port of the scheme; users and proxies do not always.
std::string_view without_default_port(std::string_view authority, std::string_view scheme) {
    const std::string_view port = same_name(scheme, "https") ? ":443" : ":80";
    if (authority.ends_with(port)) authority.remove_suffix(port.size());
    return authority;
}

struct Origin {
    std::string_view scheme, authority;
};

/// Without a scheme ("null", "*"), the whole text is the authority.
Origin parse_origin(std::string_view text) {
    const size_t end = text.find("://");
    if (end == std::string_view::npos) return {.scheme = {}, .authority = text};
    const std::string_view scheme = text.substr(0, end);
    std::string_view authority = text.substr(end + 3);
    if (authority.ends_with('/')) authority.remove_suffix(1);
    return {.scheme = scheme, .authority = without_default_port(authority, scheme)};
}

/// At the end of an entry: matches every port.
constexpr std::string_view any_port = ":*";

bool matches(std::string_view entry, std::string_view origin) {
    Origin listed = parse_origin(entry);
    Origin page = parse_origin(origin);
    if (listed.authority.ends_with(any_port)) {
        listed.authority.remove_suffix(any_port.size());
        page.authority = without_port(page.authority);
    }
    return same_name(listed.scheme, page.scheme) && same_name(listed.authority, page.authority);
}

bool can_be_name(char c) {
    return is_digit(c) || (lower(c) >= 'a' && lower(c) <= 'z') || c == '-' || c == '.' ||
           c == '_' || c == ':';
}

}  // namespace

bool host_allowed(std::string_view host_header, const std::vector<std::string>& allowed) {
    // HTTP/1.0 has no Host, and no current browser uses it.
    if (host_header.empty() || is_ip_address(host_header)) return true;
    const std::string_view name = without_port(host_header);
    return std::ranges::any_of(allowed, [&](const std::string& entry) {
        return entry == "*" || (!name.empty() && same_name(listed_name(entry), name));
    });
}

bool origin_allowed(std::string_view origin, std::string_view host_header,
                    const std::vector<std::string>& allowed) {
    if (origin.empty()) return true;
    if (std::ranges::any_of(allowed, [&](const std::string& entry) {
            return entry == "*" || matches(entry, origin);
        }))
        return true;
    const Origin page = parse_origin(origin);
    return !page.scheme.empty() &&
           same_name(page.authority, without_default_port(host_header, page.scheme));
}

bool is_extension(std::string_view origin) {
    return starts_with_name(origin, "chrome-extension://") ||
           starts_with_name(origin, "moz-extension://") ||
           starts_with_name(origin, "safari-web-extension://");
}

std::string_view bearer_token(std::string_view authorization) {
    constexpr std::string_view scheme = "bearer ";
    if (!starts_with_name(authorization, scheme)) return {};
    return authorization.substr(scheme.size());
}

bool token_allowed(std::string_view authorization, std::string_view token) {
    return token.empty() || is_same_secret(bearer_token(authorization), token);
}

std::vector<std::string> unmatchable_entries(const std::vector<std::string>& hosts,
                                             const std::vector<std::string>& origins) {
    std::vector<std::string> warnings;
    for (const std::string& entry : hosts) {
        const std::string_view name = listed_name(entry);
        if (entry != "*" && (name.empty() || !std::ranges::all_of(name, can_be_name)))
            warnings.push_back(
                fmt::format("api.hosts_allowed: no request can match \"{}\"; write one name, as "
                            "\"node1.example\", or \"*\" for any",
                            entry));
    }
    for (const std::string& entry : origins) {
        Origin origin = parse_origin(entry);
        if (origin.authority.ends_with(any_port)) origin.authority.remove_suffix(any_port.size());
        const bool is_page = !origin.scheme.empty() && !origin.authority.empty() &&
                             !origin.authority.contains('/') && !origin.authority.contains('*');
        if (entry != "*" && entry != "null" && !is_page)
            warnings.push_back(
                fmt::format("api.origins_allowed: no page can match \"{}\"; write scheme and host, "
                            "as \"https://app.example\", or \"*\" for any",
                            entry));
    }
    return warnings;
}

// Paths are compared as they were sent: no route decodes them.

bool is_console_path(std::string_view path) {
    return path == "/console" || path.starts_with("/console/");
}

bool is_console_file(std::string_view path) {
    constexpr std::string_view folder = "/console/";
    return path.starts_with(folder) && !path.substr(folder.size()).contains('/') &&
           (path.ends_with(".css") || path.ends_with(".js") || path.ends_with(".svg"));
}

std::string_view cookie_in(std::string_view cookies, std::string_view name) {
    while (!cookies.empty()) {
        std::string_view one = cookies.substr(0, cookies.find(';'));
        cookies.remove_prefix(std::min(one.size() + 1, cookies.size()));
        if (one.starts_with(' ')) one.remove_prefix(1);
        if (one.starts_with(name) && one.substr(name.size()).starts_with('='))
            return one.substr(name.size() + 1);
    }
    return {};
}

std::string pass_in_cookies(std::string_view cookies) {
    std::string pass;
    for (const char* suffix : {"", "2", "3", "4"})
        pass += cookie_in(cookies, std::string(pass_cookie) + suffix);
    return pass;
}

std::string console_key(std::string_view operator_token) {
    const std::string text = "holdfast console " + std::string(operator_token);
    return to_hex(crypto::keccak256(view_of(text)).view());
}

}  // namespace holdfast::api
