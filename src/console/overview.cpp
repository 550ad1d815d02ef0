// Arranges the problems that diagnosis/problems.h finds by member, and counts who may still fail.
#include "console/overview.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <set>

#include <fmt/format.h>

#include "chain/members/tolerance.h"
#include "console/api_url.h"

namespace holdfast::console {
namespace {

/// So that the policy of the page stays short.
constexpr size_t other_nodes_max = 16;

MemberView member_view(const chain::Member& member, const node::NodeStatus& status,
                       std::span<const Problem> problems, const Contact& contact) {
    MemberView view{
        .id = member.id, .endpoint = member.endpoint, .is_here = member.id == status.self};
    for (const Problem& one : problems) {
        const Finding finding = diagnosis::finding_of(one);
        if (one.member != member.id || finding == Finding::member_disk || finding == Finding::slow)
            continue;
        (finding == Finding::not_voting ? view.non_voter : view.absence) = one;
    }
    for (const auto& [id, rules] : status.peers_know)
        if (id == member.id) view.known_rules = rules;
    for (const node::MissingMember& one : status.missing)
        if (one.id == member.id) view.known_rules = one.known_rules;
    if (const auto* report =
            contact.report_at(view.absence ? view.absence->since_ms : status.clock_ms))
        view.machine_report = *report;
    if (view.is_here) {
        if (!view.machine_report) view.machine_report.emplace();
        view.machine_report->head = status.head;
        view.machine_report->is_catching_up = status.state == node::NodeState::syncing;
        view.machine_report->clock_ahead_ms = status.clock_ahead_ms;
        if (status.space) view.machine_report->disk_free_bytes = status.space->free_bytes;
        view.known_rules = status.newest_rules;
    }
    if (view.machine_report && !host_of_url(view.machine_report->api))
        view.machine_report->api.clear();
    return view;
}

/// The lightest first. In the worst case, the heaviest are lost, and the lightest come back.
std::vector<chain::Member> by_weight(std::vector<chain::Member> all) {
    std::ranges::stable_sort(all, {}, &chain::Member::weight);
    return all;
}

size_t more_losses(const chain::MemberSet& members, chain::EngineKind engine,
                   std::set<NodeId> gone) {
    size_t count = 0;
    const auto all = by_weight(members.members);
    for (const chain::Member& member : all | std::views::reverse) {
        if (!gone.insert(member.id).second) continue;
        if (!chain::is_live_without(gone, members, engine)) break;
        ++count;
    }
    return count;
}

size_t needed_back(const chain::MemberSet& members, chain::EngineKind engine,
                   std::set<NodeId> gone) {
    size_t count = 0;
    for (const chain::Member& member : by_weight(members.members)) {
        if (chain::is_live_without(gone, members, engine)) break;
        count += gone.erase(member.id);
    }
    return count;
}

/// Empty: this browser cannot reach it.
std::string url_of(const MemberView& member, const std::optional<HostAndPort>& typed,
                   const std::optional<HostAndPort>& own) {
    if (member.machine_report) {
        const auto advertised = host_of_url(member.machine_report->api);
        const bool is_reached =
            advertised && (!advertised->is_loopback() || (typed && typed->is_loopback()));
        return is_reached ? member.machine_report->api : "";
    }
    const auto there = host_and_port(member.endpoint);
    if (!typed || !own || !there) return {};
    const int port = there->port + typed->port - own->port;
    if (port <= 0 || port > UINT16_MAX) return {};
    return fmt::format("//{}:{}", there->host == own->host ? typed->host : there->host, port);
}

}  // namespace

Finding finding_of(node::Availability availability) {
    const auto kind = diagnosis::problem_of(availability);
    return kind ? diagnosis::row_of(*kind).finding : Finding::ready;
}

Level level_of(Finding finding) {
    if (finding >= Finding::well) return Level::well;
    const bool is_stopped =
        finding == Finding::standstill || finding == Finding::halted || finding == Finding::hanging;
    return is_stopped ? Level::stopped : Level::attention;
}

std::string_view name_of(Level level) {
    constexpr std::array<std::string_view, 3> names{"well", "attention", "stopped"};
    return names.at(static_cast<size_t>(level));
}

std::string_view name_of(Finding finding) {
    constexpr auto names = std::to_array<std::string_view>(
        {"halted", "stopping", "hanging", "starting", "behind", "standstill", "overloaded",
         "outsider", "weakened", "not_voting", "clock", "disk", "member_disk", "slow", "noted",
         "well", "observing", "ready"});
    static_assert(names.size() == static_cast<size_t>(Finding::ready) + 1);
    return names[static_cast<size_t>(finding)];
}

std::vector<ObserverView> observers_of(const node::NodeStatus& status,
                                       std::span<const Contact> contacts) {
    std::vector<ObserverView> all;
    for (const chain::Member& one : status.observers) {
        ObserverView view{.id = one.id, .endpoint = one.endpoint, .is_here = one.id == status.self};
        const Contact& contact = diagnosis::contact_of(one.id, contacts);
        const node::MachineReport* report = contact.report_at(status.clock_ms);
        view.is_connected = contact.is_connected;
        if (view.is_here)
            view.head = status.head;
        else if (view.is_connected && report != nullptr)
            view.head = report->head;
        all.push_back(std::move(view));
    }
    return all;
}

Overview overview_of(const node::NodeStatus& status, chain::EngineKind engine,
                     std::span<const Contact> contacts, const std::string& config) {
    Overview all{.problems = diagnosis::problems_of(status, contacts, config),
                 .observers = observers_of(status, contacts),
                 .reason = status.problem.empty() ? status.agreement.note : status.problem};
    for (const chain::Member& member : status.members.members) {
        const MemberView& view = all.members.emplace_back(
            member_view(member, status, all.problems, diagnosis::contact_of(member.id, contacts)));
        if (view.absence) all.away.push_back(view.id);
        if (view.non_voter) all.not_voting.push_back(view.id);
    }
    all.is_watching =
        status.is_member && chain::traits_of(engine).members_vote && !all.members.empty();
    all.is_stopped_everywhere = diagnosis::has(all.problems, ProblemKind::too_few_run);
    if (!all.problems.empty()) all.finding = diagnosis::finding_of(all.problems.front());
    if (all.finding == Finding::well && status.is_observer) all.finding = Finding::observing;
    all.level = level_of(all.finding);
    if (!all.is_watching) return all;
    std::set<NodeId> gone;
    for (const node::MissingMember& one : status.missing) gone.insert(one.id);
    for (const node::NonVoter& one : status.not_voting) gone.insert(one.id);
    const bool can_vote = status.state == node::NodeState::running &&
                          status.phase != node::Phase::starting &&
                          !diagnosis::has(all.problems, ProblemKind::journal_hangs) &&
                          node::participation_of(status) == node::Participation::votes;
    if (!can_vote) gone.insert(status.self);
    all.may_lose = more_losses(status.members, engine, gone);
    all.wanted = needed_back(status.members, engine, gone);
    const auto& members = status.members.members;
    if (std::ranges::all_of(members,
                            [&](const auto& one) { return one.weight == members[0].weight; }))
        all.needed = members.size() - gone.size() - *all.may_lose + all.wanted;
    return all;
}

std::vector<OtherNode> other_nodes(const Overview& overview, std::string_view api) {
    const auto here = std::ranges::find(overview.members, true, &MemberView::is_here);
    const auto typed = host_and_port(api);
    const auto own = here == overview.members.end() ? std::nullopt : host_and_port(here->endpoint);
    std::vector<OtherNode> places;
    for (const MemberView& member : overview.members) {
        if (member.is_here || places.size() == other_nodes_max) continue;
        std::string url = url_of(member, typed, own);
        // A policy cannot name an IPv6 address.
        if (url.empty() || url.contains('[')) continue;
        const auto advertised = host_of_url(url), named = host_and_port(member.endpoint);
        const bool is_own_host =
            !advertised || (named && (advertised->host == named->host ||
                                      (advertised->is_loopback() && named->is_loopback())));
        places.push_back({.id = member.id, .api = std::move(url), .is_own_host = is_own_host});
    }
    return places;
}

}  // namespace holdfast::console
