// The small REST API: finding the route.
#include "api/rest/rest.h"

#include "api/rest/console_routes.h"
#include "api/service/token_auth.h"
#include "api/wire/json.h"

namespace holdfast::api {

RestResponse rest_error(unsigned status, std::string_view code, std::string_view message) {
    JsonOut out;
    out.object().key("error").object().key("code").text(code).key("message").text(message);
    return {.status = status, .body = out.end_object().end_object().take()};
}

RestResponse rest_unavailable(const Error& why) {
    return rest_error(503, why.code.name, message_of(why));
}

namespace {

/// Null unless `path` matches; otherwise the route's argument.
std::optional<std::string_view> match(std::string_view pattern, std::string_view path) {
    const size_t open = pattern.find('{');
    if (open == std::string_view::npos)
        return pattern == path ? std::optional(std::string_view{}) : std::nullopt;
    if (!path.starts_with(pattern.substr(0, open))) return std::nullopt;
    const std::string_view argument = path.substr(open);
    if (argument.empty() || argument.contains('/')) return std::nullopt;
    return argument;
}

void run_route(Service& service, const RestRoute& route, RestRequest request, std::string argument,
               RestReply reply) {
    if (request.caller.consistency != Consistency::linearizable || route.effect != Effect::reads)
        return route.run(service, request, argument, reply);
    service.backend().linearizable([weak = service.weak_from_this(), &route,
                                    request = std::move(request), argument = std::move(argument),
                                    reply = std::move(reply)](const Result<Height>& point) {
        if (!point) return reply(rest_unavailable(point.error()));
        const auto self = weak.lock();
        if (self == nullptr) return;
        self->dispatch([weak, &route, request, argument, reply] {
            if (const auto service_now = weak.lock())
                route.run(*service_now, request, argument, reply);
        });
    });
}

RestResponse refuse_to_read(const Error& refusal) {
    return rest_error(status_of_refusal(refusal), refusal.code.name, message_of(refusal));
}

}  // namespace

void serve_rest(Service& service, RestRequest request, RestReply reply) {
    std::string allow;
    for (const RestRoute& route : rest_routes()) {
        const auto argument = match(route.path, request.path);
        if (!argument) continue;
        if (route.trust == Trust::operators && request.caller.trust != Trust::operators)
            return reply(rest_error(403, "api.operator_only",
                                    "served on the operator's listener (listen.operator)"));
        // A stopping server still shows its condition, which is all that needs no pass to read.
        if (request.caller.is_too_late && (route.trust != Trust::anyone || request.method != "GET"))
            return reply(rest_unavailable(too_late_error()));
        if (route.method == request.method && route.trust == Trust::readers &&
            request.caller.refusal)
            return reply(request.path.starts_with("/console") && request.wants_page
                             ? console_refusal(request)
                             : refuse_to_read(*request.caller.refusal));
        if (route.method == request.method) {
            std::string copied(*argument);  // it points into the request
            return run_route(service, route, std::move(request), std::move(copied),
                             std::move(reply));
        }
        if (!allow.empty()) allow.append(", ");
        allow.append(route.method);
    }
    if (allow.empty())
        return reply(
            rest_error(404, "api.no_such_route", "see GET /openapi.json for what there is"));
    RestResponse response = rest_error(405, "api.method_not_allowed", "allowed here: " + allow);
    response.allow = std::move(allow);
    reply(std::move(response));
}

}  // namespace holdfast::api
