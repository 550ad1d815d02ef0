// An older node's status is turned back into the value that the node had, so that the same rules
// find its problems.
#include "app/client/node_problems.h"

#include <fmt/format.h>

#include "app/client/exit_code.h"
#include "app/config/print.h"

namespace holdfast::app {
namespace {

struct PeerEntry {
    NodeId id;
    std::string last_error;
    void read(Fields& json) { json("id", id)("lastError", last_error); }
};

void copy_contact(const StatusResponse::Contact& from, node::NodeStatus& to) {
    to.clock_ahead_ms = from.clock_ahead_ms;
    for (const auto& one : from.missing)
        to.missing.push_back(
            {one.id, one.endpoint, one.since_ms, one.is_connected, one.away_until});
    if (!from.not_voting) return;
    using enum node::Participation;
    for (const auto& one : *from.not_voting) {
        to.not_voting.push_back({.id = one.id, .since_ms = one.since_ms});
        for (const auto cause : {awaits_seat, cannot_sign, catching_up})
            if (one.cause == to_string(cause)) to.not_voting.back().cause = cause;
    }
}

void copy_details(const StatusResponse::Details& from, node::NodeStatus& to) {
    if (from.disk_free_bytes) to.space = {*from.disk_free_bytes, from.disk_full_in_seconds};
    if (!from.archive) return;
    to.archive.at_risk = from.archive->at_risk.value_or(0);
    to.archive.out_of_reach = from.archive->out_of_reach.value_or(0);
    to.archive.held_up_by = from.archive->held_up_by.value_or(NodeId{});
}

/// What the response does not have keeps a value that shows no problem.
node::NodeStatus node_status_of(const StatusResponse& from) {
    node::NodeStatus to{.problem = from.problem};
    to.sheds.assign(from.overloaded.begin(), from.overloaded.end());
    if (!from.facts) return to;
    to.self = from.facts->self;
    to.engine = from.facts->engine;
    if (from.facts->state == "syncing") to.state = node::NodeState::syncing;
    if (from.facts->state == "stopped") to.state = node::NodeState::stopped;
    // The public status has the name alone.
    if (to.state == node::NodeState::stopped)
        to.stop_error = from.needs_pass ? from.problem : diagnosis::error_in_text(from.problem);
    if (from.phase == to_string(node::Phase::starting)) {
        to.phase = node::Phase::starting;
        to.uptime = {};
    }
    to.is_ready = from.is_ready.value_or(to.state == node::NodeState::running);
    to.has_quorum = from.facts->has_quorum.value_or(true);
    to.clock_ms = from.facts->clock_ms.value_or(0);
    to.agreement.note = from.facts->agreement.note;
    if (from.contact) copy_contact(*from.contact, to);
    if (from.details) copy_details(*from.details, to);
    if (!from.needs_pass) to.problems = diagnosis::problems_in_text(to);
    return to;
}

}  // namespace

std::vector<node::Problem> fetch_problems(RpcClient& client, const StatusResponse& status,
                                          const std::string& config) {
    if (status.problems) return {status.problems->begin(), status.problems->end()};
    const node::NodeStatus known = node_status_of(status);
    std::vector<diagnosis::Contact> contacts;
    if (!known.missing.empty())
        if (const auto peers = client.fetch<std::vector<PeerEntry>>("holdfast_peers"))
            for (const PeerEntry& peer : *peers)
                contacts.push_back(diagnosis::contact_in_text(peer.id, peer.last_error));
    return diagnosis::problems_of(known, contacts, config);
}

std::vector<Diagnosis> diagnose_node(const StatusResponse& status,
                                     std::span<const node::Problem> problems,
                                     const diagnosis::Installation& here) {
    auto all = diagnosis::diagnose(problems, here, status.is_ready.value_or(true));
    if (all.empty() || problems.front().kind != node::ProblemKind::stopped) return all;
    if (const Advice* advice = advice_on(Errc{problems.front().error}))
        all.front().repair = advice->repair;
    return all;
}

void print_diagnosis(const Diagnosis& one) {
    print_out("{}{}{}\n", one.found, one.repair.empty() ? "" : ". Repair: ", one.repair);
    if (!one.command.empty()) print_out("{:<24}$ {}\n", "", one.command);
    if (!one.command_there.empty())
        print_out("{:<24}$ {}  # on the machine of {}\n", "", one.command_there, one.subject);
}

boost::json::object diagnosis_json(const Diagnosis& one) {
    boost::json::object json{{"subject", one.subject},
                             {"health", to_string(one.health)},
                             {"found", one.found},
                             {"repair", one.repair},
                             {"command", one.command}};
    if (!one.name.empty()) json["name"] = one.name;
    if (!one.command_there.empty()) json["commandThere"] = one.command_there;
    return json;
}

std::string why_not_ready(RpcClient& client) {
    const auto status = request_status(client);
    if (!status || status->is_ready.value_or(true)) return {};
    const auto all = diagnose_node(*status, fetch_problems(client, *status));
    if (all.empty()) return {};
    const Diagnosis& first = all.front();
    return fmt::format("; {}: {}; {}{}", first.subject, first.found, first.repair,
                       first.command.empty() ? "" : ". On its machine: " + first.command);
}

}  // namespace holdfast::app
