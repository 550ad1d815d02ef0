// Browsers set these headers themselves, and let no page change them.
#include "app/lab/guards.h"

#include "app/lab/errors.h"
#include "sockets/endpoint.h"

namespace holdfast::app {

Status check_guards(const LabRequest& request) {
    // Any other name may be an attacker's, which now leads here (DNS rebinding). The port is free,
    // for SSH tunnels.
    const auto host =
        sockets::parse_endpoint(request.host.contains(':') ? request.host : request.host + ":80");
    if (!host || (host->host != "127.0.0.1" && host->host != "localhost"))
        return fail(errc::lab_forbidden, "use the name 127.0.0.1 or localhost");
    const bool is_page = request.method == "GET" && request.path == "/";
    // Even reading a run has an effect: it starts the load.
    const bool is_own = request.fetch_site.empty() || request.fetch_site == "same-origin" ||
                        request.fetch_site == "none";
    if ((!is_own && !is_page) ||
        (!request.origin.empty() && request.origin != "http://" + request.host))
        return fail(errc::lab_forbidden, "only the lab's own page may ask it");
    // A form of another origin cannot send this type.
    const std::string type = request.content_type.substr(0, request.content_type.find(';'));
    if (request.method == "POST" && type != "application/json")
        return fail(errc::lab_not_json, "send Content-Type: application/json");
    return {};
}

}  // namespace holdfast::app
