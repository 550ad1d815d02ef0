// The heads of requests and responses.
#include "api/http/http_request.h"

#include <boost/beast/core/string.hpp>
#include <fmt/chrono.h>

#include "api/http/access.h"
#include "api/service/token_auth.h"
#include "api/wire/pass.h"

namespace holdfast::api {

namespace beast = boost::beast;
namespace http = beast::http;

std::string_view field(const RequestHead& head, http::field name) {
    const auto value = head[name];
    return {value.data(), value.size()};
}

Target target_of(const RequestHead& head) {
    std::string_view rest(head.target().data(), head.target().size());
    Target target;
    target.host = field(head, http::field::host);
    if (const size_t scheme = rest.find("://");
        scheme != std::string_view::npos && !rest.starts_with('/')) {
        const std::string_view authority = rest.substr(scheme + 3);
        const size_t end = std::min(authority.find_first_of("/?"), authority.size());
        target.host = authority.substr(0, end);
        rest = authority.substr(end);
    }
    const size_t query_start = std::min(rest.find('?'), rest.size());
    target.path = query_start == 0 ? "/" : rest.substr(0, query_start);
    if (query_start < rest.size()) target.query = rest.substr(query_start + 1);
    return target;
}

std::string pass_in(const RequestHead& head) {
    const Target target = target_of(head);
    std::string_view pass = token_in(target.query);
    if (pass.empty()) pass = bearer_token(field(head, http::field::authorization));
    if (pass.empty() && is_get(head) && is_console_path(target.path))
        return pass_in_cookies(field(head, http::field::cookie));
    return std::string(pass);
}

std::optional<Status> check_operator_jwt(const Service& service, const RequestHead& head) {
    const auto& tokens = service.config().tokens;
    const std::string_view token = bearer_token(field(head, http::field::authorization));
    if (tokens == nullptr || service.config().operator_token.empty() || !oidc::is_jwt(token))
        return std::nullopt;
    return tokens->check_operator(token);
}

bool request_missing_key(Service& service, const RequestHead& head, Trust trust) {
    const auto& tokens = service.config().tokens;
    if (tokens == nullptr) return false;
    if (trust != Trust::operators && !service.readers().are_required()) return false;
    const std::string token = pass_in(head);
    return oidc::is_jwt(token) && tokens->request_key_of(token);
}

std::optional<Error> refuse_reader(Service& service, const RequestHead& head, Trust trust,
                                   const ClientProof& proof) {
    const std::string refused = proof.refused(std::time(nullptr));
    const auto by_certificate = [&refused] {
        return Error{errc::pass_needed, "the client's certificate is refused: " + refused};
    };
    // A WebSocket can outlast the certificate or the JWT that opened it.
    if (trust == Trust::operators) {
        if (!refused.empty()) return by_certificate();
        const auto jwt = check_operator_jwt(service, head);
        if (proof.is_operator || !jwt || jwt->has_value()) return std::nullopt;
        return jwt->error();
    }
    if (!service.readers().are_required()) return std::nullopt;
    const std::string pass = pass_in(head);
    if (const auto& tokens = service.config().tokens; tokens != nullptr && oidc::is_jwt(pass)) {
        const auto account = tokens->account_of(pass);
        return account ? service.readers().refuse(*account) : account.error();
    }
    if (!pass.empty() || !proof.reader) return service.readers().refuse(pass);
    if (!refused.empty()) return by_certificate();
    return service.readers().refuse(*proof.reader);
}

// If a proxy before this node sees another end of the body, it takes two requests for one. Then the
// second one passes the proxy's rules unseen. [RFC 9112 §6.3, §11.2]
std::optional<RestResponse> refuse_framing(const RequestHead& head) {
    if (head.count(http::field::host) > 1)
        return rest_error(400, "api.bad_http", "more than one Host header");
    const size_t codings = head.count(http::field::transfer_encoding);
    if (codings == 0) return std::nullopt;
    if (head.version() < 11)
        return rest_error(400, "api.bad_http", "HTTP/1.0 has no Transfer-Encoding");
    if (codings > 1 || !beast::iequals(head[http::field::transfer_encoding], "chunked"))
        return rest_error(501, "api.bad_http",
                          "of all transfer codings, only chunked is understood");
    return std::nullopt;
}

bool is_get(const RequestHead& head) {
    return head.method() == http::verb::get || head.method() == http::verb::head;
}

std::string allow_header(std::string_view path, std::string_view listed) {
    std::string allow(path == "*" ? "GET" : listed);
    if (const size_t get = allow.find("GET"); get != std::string::npos)
        allow.insert(get + 3, ", HEAD");
    if (path == "/" || path == "*") allow.append(", POST");
    return allow.append(allow.empty() ? "OPTIONS" : ", OPTIONS");
}

std::string http_date(std::time_t time) {
    return fmt::format("{:%a, %d %b %Y %H:%M:%S} GMT", fmt::gmtime(time));
}

}  // namespace holdfast::api
