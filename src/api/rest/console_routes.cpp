// Where the ledger demands a pass, a client without one gets only the public status on the first
// page, and no other page.
#include "api/rest/console_routes.h"

#include <array>

#include "api/methods/overview_methods.h"
#include "api/methods/status_replies.h"
#include "api/service/telemetry.h"
#include "console/explorer/pages.h"
#include "console/page.h"
#include "console/resources.h"
#include "ledger/contracts/members/member_names.h"
#include "ledger/validators_slots.h"

namespace holdfast::api {
namespace {

constexpr std::string_view html_type = "text/html; charset=utf-8";

RestResponse health_response(console::HealthPage page) {
    return {
        .body = std::move(page.html), .content_type = html_type, .policy = std::move(page.policy)};
}

/// Without the parts that would only cause the page to be written again.
RestRequest with_plain_query(Service& service, RestRequest request) {
    const auto& telemetry = service.config().telemetry;
    const bool has_pass = service.readers().are_required() && !request.caller.refusal;
    request.query = console::health_query(console::Links(request.query), has_pass,
                                          telemetry ? telemetry->closed_until() : 0);
    return request;
}

/// All that the first page depends on in a request.
std::string variant_of(const RestRequest& request) {
    const std::string code =
        texts_for(request.language, console::Links(request.query)).translate("code");
    return fmt::format("{} {} {} {}", code, !request.caller.refusal, request.query, request.host);
}

console::HealthPage write_health_page(Service& service, const RestRequest& request,
                                      const StatusView& view) {
    const console::Links links(request.query, request.path);
    const console::Texts& texts = texts_for(request.language, links);
    if (view.details() == nullptr)
        return console::public_page(view.open, view.whole == nullptr, texts, links);
    const auto& telemetry = service.config().telemetry;
    console::PageFacts facts{.status = *view.details(),
                             .genesis = service.backend().genesis(),
                             .version = service.client_version(),
                             .config = service.config().config_file,
                             .api = request.host,
                             .contacts = contacts_of(service)};
    if (telemetry) facts.past = telemetry->past(console::plot_range(links.range()));
    const auto decisions = telemetry ? telemetry->open_decisions() : nullptr;
    if (decisions) facts.decisions = *decisions;
    const ledger::LedgerView reader = service.backend().reader();
    for (const chain::Member& member : facts.status.members.members)
        if (auto name = ledger::member_name(ledger::validators_slots(reader), member.id);
            !name.empty())
            facts.names[member.id] = std::move(name);
    console::HealthPage page = console::health_page(facts, texts, links);
    if (telemetry) telemetry->pages().keep(variant_of(request), page);
    return page;
}

}  // namespace

const console::Texts& texts_for(std::string_view language, const console::Links& links) {
    return console::Texts::in(links.language().empty() ? language : links.language());
}

RestResponse page_response(unsigned status, const console::Frame& frame,
                           const console::Texts& texts, const console::Links& links) {
    return {.status = status,
            .body = console::framed(frame, texts, links),
            .content_type = html_type,
            .policy = std::string(console::plain_policy)};
}

void get_console(Service& service, const RestRequest& request, std::string_view /*argument*/,
                 const RestReply& reply) {
    const RestRequest plain = with_plain_query(service, request);
    if (const auto& telemetry = service.config().telemetry)
        if (auto page = telemetry->pages().find(variant_of(plain)))
            return reply(health_response(std::move(*page)));
    with_status_for(service, request.caller, [plain, reply](Service& self, const StatusView& view) {
        reply(health_response(write_health_page(self, plain, view)));
    });
}

void get_console_file(Service& /*service*/, const RestRequest& /*request*/, std::string_view name,
                      const RestReply& reply) {
    struct Type {
        std::string_view end, name;
    };
    static constexpr std::array types{Type{".css", "text/css; charset=utf-8"},
                                      Type{".js", "text/javascript; charset=utf-8"},
                                      Type{".svg", "image/svg+xml"}};
    for (const console::Resource& file : console::resources())
        for (const Type& type : types)
            if (file.name == name && name.ends_with(type.end))
                return reply({.body = std::string(file.text),
                              .content_type = type.name,
                              .policy = "default-src 'none'"});
    reply(rest_error(404, "api.no_such_route", "the console has no such file"));
}

RestResponse console_refusal(const RestRequest& request) {
    const console::Links links(request.query, request.path);
    const console::Texts& texts = texts_for(request.language, links);
    console::Frame frame = console::explorer::refusal_page(texts, links).frame;
    console::offer_wallet(frame, texts);
    return page_response(401, frame, texts, links);
}

RestResponse console_key_refusal(std::string_view path, std::string_view query,
                                 std::string_view language) {
    const console::Links links(query, path);
    const console::Texts& texts = texts_for(language, links);
    return page_response(401, console::operator_page(texts), texts, links);
}

}  // namespace holdfast::api
