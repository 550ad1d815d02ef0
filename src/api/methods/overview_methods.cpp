// The page and these methods use the same functions, so they cannot disagree.
#include "api/methods/overview_methods.h"

#include "api/service/node_status.h"
#include "api/service/telemetry.h"
#include "api/wire/json.h"
#include "console/steps.h"
#include "console/verdict.h"

namespace holdfast::api {
namespace {

/// {"en": ..., "zh": ...}
void write_in_each_language(JsonOut& out,
                            const std::function<std::string(const console::Texts&)>& render) {
    out.object();
    for (const std::string_view code : {"en", "zh"})
        out.key(code).text(render(console::Texts::in(code)));
    out.end_object();
}

void write_member_view(JsonOut& out, const console::MemberView& member, bool is_watching) {
    const auto& machine_report = member.machine_report;
    out.object().key("id").number(member.id.value).key("state");
    out.text(member.away_since != 0                             ? "away"
             : !is_watching && !member.is_here                  ? "unknown"
             : machine_report && machine_report->is_catching_up ? "catching_up"
                                                                : "in_touch");
    if (member.away_since != 0) {
        out.key("sinceMs").number(member.away_since);
        out.key("cause").text(name_of(member.cause));
        out.key("announced").boolean(member.is_announced);
    }
    if (!member.endpoint.empty()) out.key("endpoint").text(member.endpoint);
    if (machine_report) {
        out.key("head").number(machine_report->head.value);
        if (machine_report->disk_free_bytes)
            out.key("diskFreeBytes").number(*machine_report->disk_free_bytes);
        out.key("diskLow").boolean(machine_report->is_disk_low);
        out.key("clockAheadMs").raw(std::to_string(machine_report->clock_ahead_ms));
        if (!machine_report->api.empty()) out.key("api").text(machine_report->api);
    }
    out.end_object();
}

std::string overview_json(const console::Overview& overview, const node::NodeStatus& status,
                          const std::string& config) {
    JsonOut out;
    out.object().key("self").number(status.self.value).key("timeMs").number(status.clock_ms);
    out.key("verdict").text(name_of(overview.finding)).key("level").text(name_of(overview.level));
    write_in_each_language(out.key("text"), [&](const console::Texts& texts) {
        return console::verdict_of(overview, status, texts).title;
    });
    if (!overview.reason.empty()) out.key("reason").text(overview.reason);
    if (overview.may_lose) {
        out.key("mayLose").number(uint64_t{*overview.may_lose});
        out.key("mustReturn").number(uint64_t{overview.wanted});
    }
    out.key("members").array();
    for (const console::MemberView& member : overview.members)
        write_member_view(out, member, overview.is_watching);
    out.end_array().key("advice").array();
    for (const console::Step& step : console::steps_of(overview, status.self, config)) {
        out.object().key("code").text(step.code).key("args").object().key("members").array();
        for (const NodeId id : step.members) out.number(id.value);
        out.end_array().end_object().key("command");
        (step.command.empty() ? out.null() : out.text(step.command)).end_object();
    }
    return out.end_array().end_object().take();
}

void write_sample(JsonOut& out, const console::Sample& sample) {
    constexpr uint64_t megabyte = 1'000'000;
    out.object().key("timeMs").number(sample.time_ms).key("ranMs").number(sample.ran_ms);
    out.key("head").number(sample.head.value).key("transactions").number(sample.transactions);
    out.key("receipts").number(sample.receipts);
    out.key("receiptMedianUs").number(uint64_t{sample.median_us});
    out.key("receiptSlowestUs").number(uint64_t{sample.slowest_us});
    out.key("waiting").number(uint64_t{sample.waiting});
    out.key("diskFreeBytes").number(sample.disk_free_mb * megabyte);
    out.key("membersDiskFreeBytes").number(sample.members_disk_free_mb * megabyte);
    out.key("membersAway").number(uint64_t{sample.members_away});
    out.key("quorum").boolean(!sample.lacked_quorum).end_object();
}

std::string recent_overview(Service& service, const node::NodeStatus& status, bool is_reader) {
    const auto& telemetry = service.config().telemetry;
    const std::string variant = is_reader ? "reader" : "stranger";
    if (telemetry)
        if (auto kept = telemetry->overviews().find(variant)) return std::move(*kept);
    console::Overview overview =
        console::overview_of(status, service.backend().genesis().engine, contacts_of(service));
    if (!is_reader) console::redact_locations(overview);
    std::string text =
        overview_json(overview, status, is_reader ? service.config().config_file : "");
    if (telemetry) telemetry->overviews().keep(variant, text);
    return text;
}

}  // namespace

std::vector<console::Contact> contacts_of(Service& service) {
    const auto& telemetry = service.config().telemetry;
    auto contacts = telemetry ? telemetry->contacts() : std::vector<console::Contact>{};
    for (const PeerStatus& peer : service.backend().peers()) {
        auto known = std::ranges::find(contacts, peer.id, &console::Contact::id);
        if (known == contacts.end()) known = contacts.insert(known, {.id = peer.id});
        known->has_failed = !peer.last_error.empty();
        known->has_no_listener = peer.has_no_listener;
    }
    return contacts;
}

// Any client may ask, a thousand times in one batch. So the node's own thread only gives its
// status, and an answer is used again for a moment.
void method::overview(Service& service, const Call& call) {
    with_status(service, [call](Service& self, const node::NodeStatus& status) {
        call.reply(recent_overview(self, status, !call.caller().refusal));
    });
}

RpcResult method::history(Service& service, const Call& call,
                          const ledger::LedgerView& /*reader*/) {
    constexpr uint64_t hour_ms = 3'600'000, step_max_ms = 24 * hour_ms;
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    const auto from = TRY(call.params().quantity_or(0, static_cast<uint64_t>(now / 1ms) - hour_ms));
    const auto step = TRY(call.params().quantity_or(1, console::sample_ms));
    if (step == 0 || step % console::sample_ms != 0 || step > step_max_ms)
        return bad_param(1, "the step is a multiple of 10000 milliseconds, and at most a day");
    const console::TimeBuckets steps{
        .from_ms = from - from % step, .step_ms = step, .count = history_steps_max};
    if (steps.from_ms > UINT64_MAX - history_steps_max * step)
        return bad_param(0, "a time in milliseconds since 1970");
    JsonOut out;
    out.object().key("fromMs").number(steps.from_ms).key("stepMs").number(step);
    out.key("toMs").number(steps.from_ms + history_steps_max * step).key("samples").array();
    if (const auto& telemetry = service.config().telemetry)
        for (const console::Sample& sample : telemetry->history(steps))
            if (sample.ran_ms != 0) write_sample(out, sample);
    return out.end_array().end_object().take();
}

RpcResult method::events(Service& service, const Call& call, const ledger::LedgerView& /*reader*/) {
    const auto after = TRY(call.params().quantity_or(0, 0));
    const auto& telemetry = service.config().telemetry;
    JsonOut out;
    out.object().key("events").array();
    for (const console::Event& event :
         telemetry ? telemetry->events_after(after) : std::vector<console::Event>{}) {
        const console::EventTypeName& name = name_of(event.what);
        out.object().key("number").number(event.number).key("timeMs").number(event.time_ms);
        out.key("code").text(name.code).key("args").object();
        for (size_t i = 0; i < name.args.size() && !name.args[i].empty(); ++i)
            out.key(name.args[i]).number(event.args[i]);
        write_in_each_language(out.end_object().key("text"), [&](const console::Texts& texts) {
            return console::sentence_of(event, texts);
        });
        out.end_object();
    }
    return out.end_array().end_object().take();
}

}  // namespace holdfast::api
