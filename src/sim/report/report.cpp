// The content of the page: first the result in words; then how to reproduce it; then the last
// events, the sums and the plan. Its script draws the run.
#include "sim/report/report.h"

#include <algorithm>

#include "sim/plan/fault_table.h"

namespace holdfast::sim {
namespace {

/// What each rule promises, for readers who do not know its checker.
struct Rule {
    std::string_view checker, promise;
};
constexpr std::array promises{
    Rule{"acked", "What was acknowledged to a client stays in the ledger permanently."},
    Rule{"agreement", "No two nodes ever have different final blocks at the same height."},
    Rule{"bft-accountability", "A member that broke agreement can be named by its signatures."},
    Rule{"bft-certificate", "A certificate is signed by more than two thirds of the weight."},
    Rule{"bft-durability", "The payload of what is final is on the disks of a quorum."},
    Rule{"bft-evidence", "Each accusation has a proof, and no honest member is accused."},
    Rule{"bft-finality", "Each final proposal is in the past of every later one."},
    Rule{"bft-notarized", "Only what a quorum has notarized is finalized."},
    Rule{"bft-one-voice", "A validator never says two things that exclude each other."},
    Rule{"bft-parent", "A proposal stands on a notarized one, with only skipped views between."},
    Rule{"bft-promise", "What a validator says is on its disk."},
    Rule{"bft-quorums", "No two certificates that exclude each other can come about."},
    Rule{"bft-read", "A read sees everything that was final when it was asked."},
    Rule{"bft-stability", "A validator that comes back knows everything that it had on disk."},
    Rule{"bounds", "Every queue, log and message stays below its limit."},
    Rule{"conservation", "Money is neither made nor lost: balances add up to what was issued."},
    Rule{"durability", "What is final is on the disks of a quorum."},
    Rule{"integrity", "Each transaction takes effect at most once."},
    Rule{"linearizability", "Clients see one ledger: no answer goes back behind an earlier one."},
    Rule{"paxos-chosen", "One value is chosen in a slot, and never changes. [PMS §2.2]"},
    Rule{"paxos-order", "What is delivered is what is chosen, in its order."},
    Rule{"paxos-promise", "An acceptor keeps its promises, and has on its disk what it says."},
    Rule{"paxos-read", "A read sees everything that was final when it was asked."},
    Rule{"pow-final", "What is buried deep enough stays, and is the same for everybody."},
    Rule{"pow-work", "Headers keep the schedule, and the chain with the most work is the one."},
    Rule{"raft-config", "The members change one step at a time, and majorities always overlap."},
    Rule{"raft-election-safety", "There is at most one leader in a term. [Raft §5.2]"},
    Rule{"raft-leader-completeness",
         "A leader's log holds everything committed before its term. [Raft §5.4]"},
    Rule{"raft-leader-append-only", "A leader only ever appends to its own log. [Raft §5.3]"},
    Rule{"raft-log-matching", "Logs that agree on one entry agree on all before it. [Raft §5.3]"},
    Rule{"raft-one-vote", "A node votes once in a term, whatever happens to it. [Raft §5.2]"},
    Rule{"raft-read-index", "A read sees everything that was final when it was asked."},
    Rule{"release-order", "A promise leaves a node only once it is on its disk."},
    Rule{"stability", "A node that comes back knows everything that it ever told."},
    Rule{"state-equality", "The same blocks give the same state, byte for byte."},
    Rule{"stopped", "No node stops itself because of what others or its disk did to it."},
    Rule{"validity", "Nothing is executed that no client made."},
    Rule{"wake-ups", "No node is woken again and again for nothing."},
    Rule{"liveness", "Once the faults are over, the cluster gets on and answers everybody."},
    Rule{"determinism", "The same plan gives the same run, bit for bit."},
    Rule{"CHECK", "Production code never finds one of its own assumptions broken."},
};

/// With the characters escaped that have a meaning in HTML. Control characters are not allowed.
std::string escaped(std::string_view text) {
    std::string safe;
    for (const char c : text)
        if (c == '&' || c == '<' || c == '>' || c == '"')
            safe += fmt::format("&#{};", static_cast<int>(c));
        else
            safe += static_cast<unsigned char>(c) < 0x20 && c != '\n' ? ' ' : c;
    return safe;
}

std::string headline(const Outcome& outcome) {
    switch (outcome.verdict) {
        case Verdict::held:
            return "Every rule held";
        case Verdict::crash:
            return "The program gave up";
        case Verdict::safety:
            break;
        case Verdict::liveness:
            return "The cluster did not get on";
    }
    return "A rule was broken: " +
           (outcome.violations.empty() ? "" : escaped(outcome.violations.front().checker));
}

std::string top(const Report& report) {
    const Outcome& outcome = report.outcome;
    const bool held = outcome.verdict == Verdict::held;
    std::string text =
        fmt::format("<p class=\"over\">Holdfast simulation · {}</p>\n<h1 class=\"{}\">{}</h1>\n",
                    escaped(report.version), held ? "held" : "broken", headline(outcome));
    if (held)
        text += outcome.unrecoverable
                    ? "<p class=\"what\">Progress was not demanded: the damage was beyond what any "
                      "cluster of this size survives.</p>\n"
                    : "";
    for (size_t i = 0; i < std::min<size_t>(outcome.violations.size(), 4); ++i) {
        const Violation& it = outcome.violations[i];
        text += fmt::format("<p class=\"what\">{} <span class=\"over\">({}, at {})</span></p>\n",
                            escaped(it.what), escaped(it.checker), rough_time(it.at));
    }
    if (!outcome.violations.empty()) {
        const auto rule =
            std::ranges::find(promises, outcome.violations.front().checker, &Rule::checker);
        if (rule != promises.end())
            text +=
                fmt::format("<p class=\"rule-text\">The rule: {}</p>\n", escaped(rule->promise));
    }
    return text;
}

std::string facts(const Report& report) {
    const Plan& plan = report.plan;
    const Outcome& outcome = report.outcome;
    std::string text = "<dl>\n";
    const auto fact = [&](std::string_view name, const std::string& value) {
        text += fmt::format("<div><dt>{}</dt><dd>{}</dd></div>\n", name, escaped(value));
    };
    fact("seed", std::to_string(plan.seed));
    fact("engine", plan.engine);
    fact("nodes", plan.spares == 0 ? std::to_string(plan.nodes)
                                   : fmt::format("{} and {} spare", plan.nodes, plan.spares));
    if (plan.byzantine != 0) fact("liars", node_list(plan.byzantine));
    fact("faults", plan.profile);
    fact("simulated", rough_time(outcome.simulated));
    fact("events", grouped(outcome.events));
    fact("blocks", grouped(outcome.blocks));
    fact("elections", grouped(outcome.elections));
    fact("transfers acknowledged", grouped(outcome.transfers_acknowledged));
    fact("trace", fmt::format("{:016x}", outcome.trace));
    text += "</dl>\n";
    if (!report.minimized.empty())
        text += fmt::format("<p class=\"rule-text\">The plan was minimized {}.</p>\n",
                            escaped(report.minimized));
    text += fmt::format("<code>{}</code>\n", escaped(report.command));
    if (!report.recorder)
        text +=
            "<p class=\"rule-text\">The process died without a message, so the drawing shows what "
            "was planned, not what happened.</p>\n";
    return text;
}

std::string last_events(const Report& report) {
    if (!report.recorder || report.recorder->lines.empty()) return {};
    std::string text = "<h2>The last events</h2>\n<div class=\"events\"><table><tbody>\n";
    const auto row = [&](std::string_view style, Duration at, const std::string& node,
                         const std::string& event) {
        text += fmt::format(
            "<tr class=\"{}\" data-us=\"{}\"><td class=\"time\">{}</td><td class=\"time\">{}</td>"
            "<td>{}</td></tr>\n",
            style, at.count(), moment(at), node, escaped(event));
    };
    for (const Recorder::Line& it : report.recorder->lines)
        row("", it.at, it.node == NodeId{} ? "" : fmt::format("node {}", it.node), it.text);
    for (const Violation& it : report.outcome.violations)
        row("now", it.at, "", it.checker + ": " + it.what);
    return text + "</tbody></table></div>\n";
}

std::string campaign(const Report& report) {
    if (report.campaign.empty()) return {};
    std::string text = "<h2>All seeds</h2>\n<table class=\"campaign\"><tbody>\n";
    for (const TallyRow& row : report.campaign)
        text +=
            fmt::format("<tr><td>{}</td><td>{}</td></tr>\n", escaped(row.name), escaped(row.value));
    return text + "</tbody></table>\n";
}

std::string plan_text(const Report& report) {
    return fmt::format(
        "<details><summary>The plan: {} faults, {} operations</summary>\n"
        "<p class=\"rule-text\">Saved to a file it runs again: holdfast sim --scenario FILE</p>\n"
        "<pre>{}</pre></details>\n",
        grouped(report.plan.faults.size()), grouped(report.plan.operations.size()),
        escaped(to_text(report.plan)));
}

// ------------------------------------------------------------------------- the data for the script

/// A string of JavaScript that cannot end the script.
std::string script_text(std::string_view text) {
    std::string safe = "\"";
    for (const char c : text)
        if (static_cast<unsigned char>(c) < 0x20 || c == '"' || c == '\\' || c == '<')
            safe += fmt::format("\\u{:04x}", static_cast<int>(c));
        else
            safe += c;
    return safe + '"';
}

template <class Items, class Write>
std::string list(const Items& items, const Write& write) {
    std::string text = "[";
    for (const auto& item : items) text += write(item) + ",";
    return text + "]";
}

std::string_view style_of(FaultKind kind) {
    if (kind < FaultKind::kill) return "network";
    if (kind == FaultKind::leap) return "clock";
    if (kind < FaultKind::disk_slow || kind >= FaultKind::device_hang) return "process";
    if (kind < FaultKind::drift) return "disk";
    return kind < FaultKind::transfer_leadership ? "clock" : "membership";
}

/// It holds for its duration. Others happen at once, and their duration is of something else.
bool is_lasting(FaultKind kind) {
    return kind <= FaultKind::bandwidth || kind == FaultKind::pause || kind == FaultKind::slow ||
           kind == FaultKind::disk_slow || kind == FaultKind::disk_full ||
           kind == FaultKind::drift || kind == FaultKind::hash_rate ||
           kind == FaultKind::device_hang || kind == FaultKind::stall;
}

std::string fault_data(const Recorder::Done& done, Duration healed) {
    const Fault& fault = done.fault;
    const bool is_refused = !done.why_not.empty(), is_split = fault.kind == FaultKind::split;
    const Duration end = done.at + done.duration;
    return fmt::format(
        "{{at:{},to:{},node:{},kind:{},lasts:{},side:{},refused:{},style:\"{}{}\",text:{}}}",
        done.at.count(), (healed > done.at ? std::min(healed, end) : end).count(), fault.node,
        script_text(to_string(fault.kind)), is_lasting(fault.kind), is_split ? fault.amount : 0,
        is_refused, style_of(fault.kind), is_refused ? " refused" : "",
        script_text(describe(fault) + (is_refused ? " — not done: " + done.why_not : "")));
}

std::string run_data(const Report& report) {
    Recorder recorder = report.recorder.value_or(Recorder{});
    // Of a run that died without a message, only the plan is known.
    if (!report.recorder)
        for (const Fault& fault : report.plan.faults)
            recorder.faults.push_back({.at = fault.at, .duration = fault.duration, .fault = fault});
    const Duration simulated = report.outcome.simulated;
    const bool has_end = report.recorder && simulated > Duration{};
    const Duration end =
        has_end ? simulated : std::max({simulated, report.plan.duration, Duration(1s)});
    std::string broken = "null";
    if (!report.outcome.violations.empty())
        broken = fmt::format("{{at:{},rule:{}}}", report.outcome.violations.front().at.count(),
                             script_text(report.outcome.violations.front().checker));
    const auto boot = [](const Recorder::Boot& it) {
        return fmt::format("{{at:{},to:{},node:{},why:{}}}", it.from.count(), it.to.count(),
                           it.node, script_text(it.end));
    };
    const auto role = [](const Recorder::Role& it) {
        return fmt::format("{{at:{},node:{},role:{},view:{}}}", it.at.count(), it.node,
                           script_text(it.role), it.view);
    };
    const auto progress = [](const Recorder::Progress& it) {
        return fmt::format("{{at:{},node:{},height:{}}}", it.at.count(), it.node, it.height);
    };
    std::ranges::sort(recorder.boots, {}, &Recorder::Boot::from);
    return fmt::format(
        "const run = "
        "{{end:{},healed:{},nodes:{},interval:{},is_recorded:{},broken:{},\nfaults:{},\n"
        "lives:{},\nroles:{},\nprogress:{}}};",
        end.count(), recorder.healed_at.count(), report.plan.nodes + report.plan.spares,
        report.plan.is_pow() ? report.plan.interval_us : 0, report.recorder.has_value(), broken,
        list(recorder.faults, [&](const auto& it) { return fault_data(it, recorder.healed_at); }),
        list(recorder.boots, boot), list(recorder.roles, role), list(recorder.progress, progress));
}

}  // namespace

std::string html(const Report& report) {
    const bool held = report.outcome.verdict == Verdict::held;
    // If all rules held, the sums matter most; otherwise, what happened.
    return fmt::format(
        "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
        "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n"
        "<title>{} · seed {} · Holdfast</title>\n<style>{}</style>\n</head>\n<body>\n<main>\n"
        "{}{}{}{}{}{}{}</main>\n<div "
        "id=\"tip\"></div>\n<script>\n{}{}</script>\n</body>\n</html>\n",
        headline(report.outcome), report.plan.seed, page_style(), top(report), facts(report),
        held ? campaign(report) : "", page_drawing(), last_events(report),
        held ? "" : campaign(report), plan_text(report), run_data(report), page_script());
}

}  // namespace holdfast::sim
