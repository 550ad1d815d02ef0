// What browsers may do: which pages may call the API, and who may see the console.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace holdfast::api {

// Which browser pages may call the API, by the Host and Origin rules, and the operator's token.

/// An attacker's page can make its own name resolve to 127.0.0.1, but it cannot change its Host
/// header. So names must be listed. An IP address in Host was typed by the user, and is allowed.
/// Ports do not matter on either side: an attacker can choose anything except the name.
bool host_allowed(std::string_view host_header, const std::vector<std::string>& allowed);

/// Without Origin, the client is no browser. An origin equal to the Host is allowed like the Host.
bool origin_allowed(std::string_view origin, std::string_view host_header,
                    const std::vector<std::string>& allowed);

/// A browser extension, such as a wallet. No page can have such an origin, whatever its name
/// resolves to, and the user chose to install the extension. It could not be listed: Firefox and
/// Safari choose a random name for each installation.
bool is_extension(std::string_view origin);

/// The text after "Bearer"; empty if there is none.
std::string_view bearer_token(std::string_view authorization);
/// Checks "Bearer <token>". An empty token allows everything.
bool token_allowed(std::string_view authorization, std::string_view token);

/// Warnings for the operator at the start: entries of both lists that no request can match.
std::vector<std::string> unmatchable_entries(const std::vector<std::string>& hosts,
                                             const std::vector<std::string>& origins);

// How a browser shows that it may see the console. It can add no header when it follows a link, so
// live.js keeps a pass or a key in a cookie. A cookie counts only for reading the console's pages.

inline constexpr std::string_view pass_cookie = "holdfast_pass", key_cookie = "holdfast_key";

bool is_console_path(std::string_view path);
/// A style sheet, script or picture. They are the same for all ledgers.
bool is_console_file(std::string_view path);

/// `cookies`: the header Cookie. Empty: none has this name.
std::string_view cookie_in(std::string_view cookies, std::string_view name);

/// The pass or JWT in these cookies. Browsers keep 4 KiB in each, so live.js splits a longer one.
std::string pass_in_cookies(std::string_view cookies);

/// Opens the console at the operator's listener, with the rights of a reader. Browsers send a
/// cookie to all ports of a host, so they must not get the token itself.
std::string console_key(std::string_view operator_token);

}  // namespace holdfast::api
