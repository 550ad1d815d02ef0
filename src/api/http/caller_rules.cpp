// The rules, in the order in which a client has to meet them.
#include "api/http/caller_rules.h"

#include "api/http/access.h"
#include "api/http/console_access.h"
#include "api/rest/console_routes.h"
#include "api/service/token_auth.h"
#include "base/saved_text.h"

namespace holdfast::api {

namespace http = boost::beast::http;

namespace {

/// The console's files have no data, and the page that asks for the key needs them. Scripts of its
/// pages send the key with their calls.
bool may_see_console(const RequestHead& head, const ServerConfig& config) {
    const std::string_view path = target_of(head).path;
    const bool is_page = is_get(head) && is_console_path(path);
    if (is_page && is_console_file(path)) return true;
    const bool is_call = head.method() == http::verb::post && path == "/";
    if (!config.has_console || config.operator_token.empty() || (!is_page && !is_call))
        return false;
    return is_same_secret(is_page ? cookie_in(field(head, http::field::cookie), key_cookie)
                                  : bearer_token(field(head, http::field::authorization)),
                          console_key(config.operator_token));
}

RestResponse refuse_non_operator(const RequestHead& head, const Service& service) {
    const ServerConfig& config = service.config();
    if (const auto jwt = check_operator_jwt(service, head); jwt && !jwt->has_value())
        return rest_error(status_of_refusal(jwt->error()), jwt->error().code.name,
                          jwt->error().detail);
    if (config.operator_token.empty())
        return rest_error(401, "api.unauthorized", "wants an operator's certificate");
    const Target target = target_of(head);
    if (config.has_console && is_get(head) &&
        (target.path == "/" || is_console_path(target.path)) &&
        field(head, http::field::accept).contains("text/html"))
        return console_key_refusal(target.path, target.query,
                                   field(head, http::field::accept_language));
    return rest_error(401, "api.unauthorized", "wants the operator's bearer token");
}

}  // namespace

std::optional<RestResponse> CallerRules::refuse_connection(const RequestHead& head) const {
    const auto& tls = service.config().tls;
    if (tls == nullptr) return std::nullopt;
    if (connection.tls() == nullptr) {
        const bool is_allowed = (tls->rules().allows_local_http && connection.is_local()) ||
                                service.readers().is_own(pass_in(head));
        if (is_allowed) return std::nullopt;
        return rest_error(400, "api.https_needed",
                          "this port has HTTPS: write https:// in place of http://");
    }
    const std::string refused = proof.refused(std::time(nullptr));
    if (!refused.empty())
        return rest_error(403, "api.certificate_refused", "the client's certificate: " + refused);
    if (!tls->rules().is_client_required || !proof.name.empty()) return std::nullopt;
    return rest_error(403, "api.certificate_refused", "clients need a certificate here");
}

bool CallerRules::may_call(const RequestHead& head) const {
    const std::string_view origin = field(head, http::field::origin);
    return origin_allowed(origin, target_of(head).host, service.config().origins_allowed) ||
           (trust == Trust::anyone && is_extension(origin));
}

/// With a name that is not in the certificate, no browser would have sent the request.
bool CallerRules::is_known_host(std::string_view host) const {
    if (host_allowed(host, service.config().hosts_allowed)) return true;
    return connection.tls() != nullptr &&
           service.config().tls->certificate()->names(host.substr(0, host.find(':')));
}

bool CallerRules::is_operator(const RequestHead& head) const {
    const ServerConfig& config = service.config();
    if (proof.is_operator) return true;
    if (const auto jwt = check_operator_jwt(service, head)) return jwt->has_value();
    if (config.operator_token.empty() && config.tls != nullptr && config.tls->knows_operators())
        return false;
    return token_allowed(field(head, http::field::authorization), config.operator_token);
}

Trust CallerRules::trust_of(const RequestHead& head) const {
    return trust == Trust::operators && !is_operator(head) ? Trust::anyone : trust;
}

std::optional<RestResponse> CallerRules::refuse_caller(const RequestHead& head) const {
    const ServerConfig& config = service.config();
    const Target target = target_of(head);
    // Monitors and load balancers use names. A page whose name resolves to this machine could only
    // read the node's condition here: nothing about any account, and without any effect.
    const bool is_probe = is_get(head) && (target.path == "/health" || target.path == "/live" ||
                                           target.path == "/metrics");
    constexpr size_t shown_max = 256;
    std::optional<RestResponse> refusal;
    if (head.count(http::field::host) == 0 && head.version() >= 11) {
        refusal = rest_error(400, "api.no_host", "HTTP/1.1 requires a Host header");
    } else if (!is_probe && !is_known_host(target.host)) {
        refusal = rest_error(403, "api.host_forbidden",
                             fmt::format("the Host \"{}\" is not among api.hosts_allowed, which "
                                         "guards against DNS rebinding: if this node has that "
                                         "name, list it there. `holdfast dev` and `explore` have "
                                         "the option --allow-host",
                                         cut_text(target.host, shown_max)));
    } else if (!may_call(head)) {
        refusal = rest_error(403, "api.origin_forbidden",
                             fmt::format("pages of \"{}\" may not call here: api.origins_allowed "
                                         "lists those that may. `holdfast dev` and `explore` have "
                                         "the option --allow-origin",
                                         cut_text(field(head, http::field::origin), shown_max)));
    } else if (!config.has_console && is_console_path(target.path)) {
        return rest_error(404, "api.no_such_route", "this node has api.console = false");
    } else if (trust == Trust::operators && head.method() != http::verb::options &&
               !is_operator(head) && !may_see_console(head, config)) {
        refusal = refuse_non_operator(head, service);
    }
    if (refusal) ++service.metrics().requests_forbidden;
    return refusal;
}

}  // namespace holdfast::api
