// Adds what is known only at the end of a run, and writes the whole.
#include "sim/report/record.h"

#include <fmt/format.h>

#include "sim/plan/fixture.h"
#include "sim/report/event_log.h"

namespace holdfast::sim {
namespace {

constexpr Duration load_every = 50ms;

/// "lost" is left out if the run ended before the transfers were looked up: it is not known.
void add_load(const std::vector<EventLog::Transfer>& transfers, Timeline& timeline) {
    const bool is_known =
        std::ranges::any_of(transfers, [](const auto& it) { return it.is_found.has_value(); });
    size_t found = 0, lost = 0;
    const auto add = [&](Duration at, size_t acknowledged) {
        timeline.add(at, "load",
                     fmt::format(R"("acknowledged":{},"checked":{}{})", acknowledged, found,
                                 is_known ? fmt::format(R"(,"lost":{})", lost) : ""));
    };
    add({}, 0);
    for (size_t i = 0; i < transfers.size(); ++i) {
        const EventLog::Transfer& it = transfers[i];
        if (it.is_found) ++(*it.is_found ? found : lost);
        if (i + 1 == transfers.size() || transfers[i + 1].at / load_every != it.at / load_every)
            add(it.at, i + 1);
    }
}

void add_faults(const Recorder& recorder, Timeline& timeline) {
    for (const Recorder::Done& done : recorder.faults) {
        if (!done.why_not.empty()) continue;
        // The sentence starts with the planned time, and the event has the real one.
        const std::string sentence = describe(done.fault);
        size_t start = 0;
        for (int word = 0; word < 3; ++word) start = sentence.find(' ', start) + 1;
        timeline.add(done.at, "fault",
                     fmt::format(R"("kind":{},"member":{},"peer":{},"text":{})",
                                 json_text(to_string(done.fault.kind)), done.fault.node,
                                 done.fault.peer, json_text(sentence.substr(start))));
    }
    if (recorder.healed_at != Duration{} && !recorder.faults.empty())
        timeline.add(recorder.healed_at, "heal", "");
}

/// Spare machines are members without weight, until a "seats" event gives them some.
std::string ledger_of(const Plan& plan) {
    std::string ids, weights;
    for (uint64_t id = 1; id <= plan.nodes + plan.spares; ++id) {
        const uint64_t weight = id <= plan.nodes ? member(plan, NodeId(id)).weight : 0;
        ids += fmt::format("{}{}", id == 1 ? "" : ",", id);
        weights += fmt::format("{}{}", id == 1 ? "" : ",", weight);
    }
    return fmt::format(R"({{"name":"A","engine":{},"members":[{}],"weights":[{}]}})",
                       json_text(plan.engine), ids, weights);
}

std::string whole_record(const Plan& plan, const Outcome& outcome, const Recorder& recorder,
                         EventLog& event_log, std::string_view command) {
    Timeline& timeline = event_log.timeline;
    for (uint64_t id = 1; id <= plan.nodes; ++id)
        if (plan.lies(NodeId(id)))
            timeline.fact({}, "dishonest", fmt::format(R"("member":{})", id));
    add_faults(recorder, timeline);
    add_load(event_log.transfers, timeline);
    event_log.equivocations.write(timeline);
    for (const Violation& it : outcome.violations)
        timeline.fact(
            it.at, "violated",
            fmt::format(R"("rule":{},"text":{})", json_text(it.checker), json_text(it.what)));
    return fmt::format(R"({{"format":"holdfast-run","version":1,"source":"sim","command":{},)"
                       R"("trace":"{:016x}","clients":{},"ledgers":[{}],"events":{}}})"
                       "\n",
                       json_text(command), outcome.trace, plan.accounts, ledger_of(plan),
                       timeline.json());
}

}  // namespace

Runner recording(Runner run, RecordOptions options) {
    return [run = std::move(run), options = std::move(options)](const Plan& plan,
                                                                const RunOptions& given) {
        Recorder recorder;
        EventLog event_log{.timeline = Timeline(options.events_max)};
        RunOptions observed = given;
        if (observed.recorder == nullptr) observed.recorder = &recorder;
        const auto save = [&](const Outcome& outcome) {
            options.save(
                whole_record(plan, outcome, *observed.recorder, event_log, options.command));
        };
        observed.onlooker = [&](const RunView& stage) {
            return make_event_logger(stage, event_log);
        };
        observed.last_outcome = [&](const Outcome& outcome) {
            save(outcome);
            if (given.last_outcome) given.last_outcome(outcome);
        };
        Outcome outcome = run(plan, observed);
        save(outcome);
        return outcome;
    };
}

}  // namespace holdfast::sim
