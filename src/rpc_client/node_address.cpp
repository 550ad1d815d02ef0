// Parses those parts of a URL that a node's address can have. [RFC 3986 §3]
#include "rpc_client/node_address.h"

#include <fmt/format.h>

#include "api/wire/pass.h"
#include "base/web_text.h"
#include "rpc_client/errors.h"

namespace holdfast::rpc_client {
namespace {

/// Removes the text before the first of `signs`, and returns it.
std::string_view take_until(std::string_view& text, std::string_view signs) {
    const std::string_view taken = text.substr(0, text.find_first_of(signs));
    text.remove_prefix(taken.size());
    return taken;
}

/// In small letters; empty: none.
std::string take_scheme(std::string_view& text) {
    const size_t end = text.find_first_of(":/?#");
    if (end == std::string_view::npos || !text.substr(end).starts_with("://")) return {};
    std::string scheme = sockets::lower_case(std::string(text.substr(0, end)));
    text.remove_prefix(end + 3);
    return scheme;
}

/// Removes "name:password@", and returns it without the "@".
std::string_view take_user(std::string_view& text) {
    const std::string_view authority = text.substr(0, text.find_first_of("/?#"));
    size_t end = authority.rfind('@');
    // A password with a "/" that is not written as "%2F" must not pass for host and port.
    if (end == std::string_view::npos && authority.contains(':') && !authority.starts_with('[') &&
        !NodeAddress{.endpoint = std::string(authority)}.host_and_port())
        end = text.rfind('@');
    if (end == std::string_view::npos) return {};
    const std::string_view user = text.substr(0, end);
    text.remove_prefix(end + 1);
    return user;
}

void add_part(std::string& query, std::string_view part) {
    if (!part.empty()) query.append(query.empty() ? "" : "&").append(part);
}

void read_query(std::string_view query, NodeAddress& address) {
    address.pass = api::token_in(query);
    for (; !query.empty(); query.remove_prefix(query.empty() ? 0 : 1)) {
        const std::string_view part = take_until(query, "&");
        if (part.starts_with("ca="))
            address.ca = part.substr(3);
        else if (!part.starts_with("pass="))
            add_part(address.query, part.substr(0, part.find('#')));
    }
    address.pass.resize(std::min(address.pass.find('#'), address.pass.size()));
}

}  // namespace

std::string NodeAddress::text() const {
    std::string all = query;
    if (!pass.empty()) add_part(all, "pass=" + pass);
    if (!ca.empty()) add_part(all, "ca=" + ca);
    return fmt::format("{}{}{}{}{}{}{}", is_https ? "https://" : "", user, user.empty() ? "" : "@",
                       endpoint, path, all.empty() ? "" : "?", all);
}

Result<sockets::Endpoint> NodeAddress::host_and_port() const {
    auto parsed = sockets::parse_endpoint(endpoint);
    if (parsed && !parsed->host.empty()) return parsed;
    return fail(errc::rpc_unreachable, fmt::format(R"("{}" is not "host:port")", endpoint));
}

std::string NodeAddress::target() const {
    std::string all = query;
    // A request has one authorization, and the proxy needs that. An operator's token has no dot,
    // and does not count in a query.
    if (!user.empty() && pass.contains('.')) add_part(all, "pass=" + pass);
    const std::string typed = (path.empty() ? "/" : path) + (all.empty() ? "" : "?") + all;
    std::string encoded;
    for (const char one : typed)
        if (const auto byte = static_cast<uint8_t>(one); byte <= ' ' || byte > '~')
            encoded += fmt::format("%{:02X}", byte);
        else
            encoded += one;
    return encoded;
}

std::string NodeAddress::host_header() const {
    const std::string_view usual = is_https ? ":443" : ":80";
    return endpoint.substr(0, endpoint.size() - (endpoint.ends_with(usual) ? usual.size() : 0));
}

std::string NodeAddress::authorization() const {
    if (user.empty()) return pass.empty() ? "" : "Bearer " + pass;
    const std::string both = percent_decoded(user) + (user.contains(':') ? "" : ":");
    return "Basic " + padded_base64(view_of(both));  // [RFC 7617 §2]
}

NodeAddress node_address(std::string_view typed) {
    NodeAddress address;
    const std::string scheme = take_scheme(typed);
    // One listener serves both WebSocket and HTTP.
    address.is_https = scheme == "https" || scheme == "wss";
    address.user = take_user(typed);
    address.endpoint = take_until(typed, "/?#");
    const bool has_port = !address.endpoint.ends_with(']') && address.endpoint.contains(':');
    if (!address.is_https && !scheme.empty() && scheme != "http" && scheme != "ws")
        address.endpoint = fmt::format("{}://{}", scheme, address.endpoint);
    else if (!scheme.empty() && !address.endpoint.empty() && !has_port)
        address.endpoint += address.is_https ? ":443" : ":80";
    address.path = take_until(typed, "?#");
    if (address.path.find_first_not_of('/') == std::string::npos) address.path.clear();
    if (typed.starts_with('?')) read_query(typed.substr(1), address);
    return address;
}

std::string without_password(std::string_view typed, std::string_view instead) {
    std::string_view rest = typed;
    if (const size_t sign = rest.find_first_of("=:/?"); sign < rest.size() && rest[sign] == '=')
        rest.remove_prefix(sign + 1);
    take_scheme(rest);
    const std::string_view start = typed.substr(0, typed.size() - rest.size());
    // A name without a password is often a token.
    if (take_user(rest).empty()) return std::string(typed);
    return fmt::format("{}{}{}", start, instead, rest);
}

}  // namespace holdfast::rpc_client
