// The page and these methods use the same functions, so they cannot disagree.
#include "api/methods/overview_methods.h"

#include "api/methods/status_replies.h"
#include "api/service/telemetry.h"
#include "api/wire/json.h"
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
    const bool is_unknown =
        member.is_unreached() || (!is_watching && !member.is_here && !member.absence);
    out.text(is_unknown                                         ? "unknown"
             : member.absence                                   ? "away"
             : machine_report && machine_report->is_catching_up ? "catching_up"
             : member.non_voter                                 ? "not_voting"
                                                                : "in_touch");
    if (const auto& problem = member.absence ? member.absence : member.non_voter;
        problem && !is_unknown) {
        const std::string_view name = diagnosis::row_of(problem->kind).name;
        out.key("sinceMs")
            .number(problem->since_ms)
            .key("cause")
            .text(name.substr(name.find('.') + 1));
        if (member.absence) out.key("announced").boolean(problem->until_ms != 0);
    }
    if (!member.endpoint.empty()) out.key("endpoint").text(member.endpoint);
    if (machine_report) {
        out.key("head").number(machine_report->head.value);
        if (machine_report->disk_free_bytes)
            out.key("diskFreeBytes").number(*machine_report->disk_free_bytes);
        if (is_watching || member.is_here) {  // only members get these from each other
            out.key("diskLow").boolean(machine_report->is_disk_low);
            out.key("clockAheadMs").raw(std::to_string(machine_report->clock_ahead_ms));
        }
        if (!machine_report->api.empty()) out.key("api").text(machine_report->api);
    }
    out.end_object();
}

std::string overview_json(const console::Overview& overview, const node::NodeStatus& status) {
    JsonOut out;
    out.object().key("self").number(status.self.value).key("timeMs").number(status.clock_ms);
    out.key("verdict")
        .text(console::name_of(overview.finding))
        .key("level")
        .text(name_of(overview.level));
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
        write_member_view(out, member,
                          overview.is_watching && overview.finding != console::Finding::halted);
    write_observers(out.end_array().key("observers"), overview.observers);
    out.key("advice").array();
    for (const diagnosis::Step& step : diagnosis::steps_of(overview.problems, status.self)) {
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

std::string recent_overview(Service& service, const node::NodeStatus& status) {
    const auto& telemetry = service.config().telemetry;
    if (telemetry)
        if (auto kept = telemetry->overviews().find({})) return std::move(*kept);
    const console::Overview overview =
        console::overview_of(status, service.backend().genesis().engine, contacts_of(service),
                             service.config().config_file);
    std::string text = overview_json(overview, status);
    if (telemetry) telemetry->overviews().keep({}, text);
    return text;
}

std::string public_overview(const StatusView& view) {
    const console::Finding finding = console::finding_of(view.open.availability);
    JsonOut out;
    out.object();
    if (const auto& facts = view.open.facts)
        out.key("self").number(facts->self.value).key("timeMs").number(facts->clock_ms);
    out.key("verdict")
        .text(console::name_of(finding))
        .key("level")
        .text(name_of(console::level_of(finding)));
    write_in_each_language(out.key("text"), [&](const console::Texts& texts) {
        return console::verdict_of(view.open, texts).title;
    });
    if (!view.reason().empty()) out.key("reason").text(view.reason());
    if (view.whole == nullptr) out.key("passNeeded").boolean(true);
    return out.end_object().take();
}

}  // namespace

std::vector<console::Contact> contacts_of(Service& service) {
    const auto& telemetry = service.config().telemetry;
    auto contacts = telemetry ? telemetry->contacts() : std::vector<console::Contact>{};
    for (const PeerStatus& peer : service.backend().peers()) {
        auto known = std::ranges::find(contacts, peer.id, &console::Contact::id);
        if (known == contacts.end()) known = contacts.insert(known, {.id = peer.id});
        known->last_error = peer.last_error;
        known->has_no_listener = peer.has_no_listener;
        known->last_error_code = peer.last_error_code;
        known->is_connected = peer.connected;
    }
    return contacts;
}

// Probes ask for the status often, and a question about the peers waits for the network's threads.
std::vector<node::Problem> problems_of(Service& service, const node::NodeStatus& status) {
    const auto& telemetry = service.config().telemetry;
    const auto contacts =
        status.missing.empty() && telemetry ? telemetry->contacts() : contacts_of(service);
    return diagnosis::problems_of(status, contacts, service.config().config_file);
}

std::vector<console::ObserverView> observers_of(Service& service, const node::NodeStatus& status) {
    if (status.observers.empty()) return {};
    return console::observers_of(status, contacts_of(service));
}

void write_observers(JsonOut& out, std::span<const console::ObserverView> observers) {
    out.array();
    for (const console::ObserverView& one : observers) {
        out.object().key("id").number(one.id.value).key("endpoint").text(one.endpoint);
        if (!one.is_here) out.key("connected").boolean(one.is_connected);
        if (one.head) out.key("head").number(one.head->value);
        out.end_object();
    }
    out.end_array();
}

// Any client may ask, a thousand times in one batch. So the node's own thread only gives its
// status, and an answer is used again for a moment.
void method::overview(Service& service, const Call& call) {
    with_status_for(service, call.caller(), [call](Service& self, const StatusView& view) {
        const node::NodeStatus* details = view.details();
        call.reply(details != nullptr ? recent_overview(self, *details) : public_overview(view));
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
