// A change that is over before the next look leaves no event. Nor does one that is over before
// its subject may have the next event.
#include "console/events.h"

#include <algorithm>
#include <utility>

#include "chain/members/recovery.h"
#include "console/format.h"

namespace holdfast::console {

const EventTypeName& name_of(EventType what) {
    constexpr std::array<std::string_view, 3> count{"member", "inTouch", "members"};
    static constexpr auto names = std::to_array<EventTypeName>({
        {"node.started", {"block"}},
        {"node.stopped", {"block"}},
        {"node.disk_full", {"block"}, Level::stopped},
        {"node.failed", {"block"}, Level::stopped},
        {"member.away", count, Level::attention},
        {"member.stopped", count, Level::attention},
        {"member.disk_full", count, Level::attention},
        {"member.back", count},
        {"quorum.lost", {"block"}, Level::stopped},
        {"quorum.back", {"block"}},
        {"leader.elected", {"member"}},
        {"members.changed", {"members"}},
        {"rules.changed", {"rules"}},
        {"disk.low", {"member"}, Level::attention},
        {"disk.freed", {"member"}},
        {"clock.off", {"milliseconds"}, Level::attention},
        {"clock.right", {"milliseconds"}},
        {"sync.started", {"block"}},
        {"sync.ended", {"block"}},
        {"overload.started", {}, Level::attention},
        {"overload.ended", {}},
        {"lie.proven", {"member"}, Level::attention},
        {"archive.at_risk", {}, Level::attention},
        {"archive.safe", {}},
        {"events.recurring", {}, Level::attention},
        {"ledger.recovered", {"block", "members"}, Level::attention},
        {"ledger.restarted", {"block", "members"}, Level::attention},
    });
    static_assert(names.size() == static_cast<size_t>(EventType::restarted) + 1);
    return names[static_cast<size_t>(what)];
}

std::string sentence_of(const Event& event, const Texts& texts) {
    const EventTypeName& name = name_of(event.what);
    std::vector<std::string> values(name.args.size());
    for (size_t i = 0; i < values.size(); ++i)
        values[i] =
            name.args[i] == "member" ? std::to_string(event.args[i]) : grouped(event.args[i]);
    return texts.translate("event." + std::string(name.code), values);
}

std::optional<Event> event_of(const chain::Recovery& recovery, std::span<const Event> kept) {
    const Event event{
        .what = chain::is_restart(recovery) ? EventType::restarted : EventType::recovered,
        .args = {recovery.height.value, recovery.members.members.size()}};
    bool has_run_before = false;
    for (const Event& one : kept) {
        if (one.what == event.what && one.args == event.args) return std::nullopt;
        if (one.what == EventType::node_started && one.args[0] <= event.args[0])
            has_run_before = true;
    }
    return has_run_before ? std::optional(event) : std::nullopt;
}

void EventFinder::follow(const Key& key, uint64_t value, Event event) {
    Subject& subject = subjects_[key];
    if (std::exchange(subject.value, value) != value) subject.changed_ms = now_ms_;
    // The upper limit is for a clock that was set back.
    const WallMillis latest_ms = now_ms_ + burst_max * interval_ms;
    subject.rested_ms = std::clamp(subject.rested_ms, now_ms_, latest_ms);
    if (subject.rested_ms == now_ms_) subject.is_recurring = false;
    const auto is_spent = [&] { return subject.rested_ms + interval_ms > latest_ms; };
    if (value == subject.noted || is_spent()) return;
    subject.noted = value;
    subject.rested_ms += interval_ms;
    if (event.time_ms == 0) event.time_ms = subject.changed_ms;
    found_.push_back(event);
    if (is_spent() && !std::exchange(subject.is_recurring, true))
        found_.push_back({.time_ms = now_ms_, .what = EventType::recurring});
}

void EventFinder::follow(bool is_so, EventType begins, EventType ends, uint64_t arg) {
    follow({begins, {}}, is_so ? 1 : 0, {.what = is_so ? begins : ends, .args = {arg}});
}

void EventFinder::follow_changes(const Key& key, uint64_t value, const Event& event) {
    subjects_.try_emplace(key, Subject{.value = value, .noted = value});
    follow(key, value, event);
}

void EventFinder::look_at_members(const node::NodeStatus& status,
                                  std::span<const Contact> contacts) {
    std::erase_if(subjects_, [&](const auto& one) {
        const NodeId id = one.first.second;
        return id != NodeId{} && one.first.first != EventType::lie_proven &&
               status.members.find(id) == nullptr;
    });
    const uint64_t members = status.members.members.size();
    for (const chain::Member& member : status.members.members) {
        const NodeId id = member.id;
        Event event{.what = EventType::member_back,
                    .args = {id.value, status.members_in_touch, members}};
        const auto missing = std::ranges::find(status.missing, id, &node::MissingMember::id);
        const bool is_away = missing != status.missing.end();
        if (is_away) {
            const ProblemKind cause =
                diagnosis::cause_of(*missing, status, diagnosis::contact_of(id, contacts));
            event.time_ms = missing->since_ms;
            event.what = cause == ProblemKind::member_disk_full ? EventType::member_disk_full
                         : cause == ProblemKind::member_stopped ? EventType::member_stopped
                                                                : EventType::member_away;
        }
        follow({EventType::member_away, id}, is_away ? 1 : 0, event);
    }
    for (const Contact& one : contacts) {
        if (!one.machine_report || status.members.find(one.id) == nullptr) continue;
        const bool is_low = one.machine_report->is_disk_low;
        follow(
            {EventType::disk_low, one.id}, is_low ? 1 : 0,
            {.what = is_low ? EventType::disk_low : EventType::disk_freed, .args = {one.id.value}});
    }
}

void EventFinder::look_at_ledger(const node::NodeStatus& status,
                                 const std::map<NodeId, uint64_t>& lies) {
    // With bft, the leader changes with each block.
    const auto engine = chain::engine_kind_from(status.engine);
    const bool is_elected = engine && chain::traits_of(*engine).members_vote &&
                            !chain::traits_of(*engine).leaders_take_turns;
    if (const auto leader = status.agreement.leader; is_elected && leader)
        follow({EventType::leader, {}}, leader->value,
               {.what = EventType::leader, .args = {leader->value}});
    follow_changes({EventType::members_changed, {}}, status.members.epoch,
                   {.what = EventType::members_changed, .args = {status.members.members.size()}});
    follow_changes({EventType::rules_changed, {}}, status.rules.number,
                   {.what = EventType::rules_changed, .args = {status.rules.number}});
    std::erase_if(subjects_, [&](const auto& one) {
        return one.first.first == EventType::lie_proven && !lies.contains(one.first.second);
    });
    for (const auto& [id, count] : lies) {
        const Key key{EventType::lie_proven, id};
        // The ledger may forget old lies.
        if (const auto known = subjects_.find(key); known != subjects_.end())
            known->second.noted = std::min(known->second.noted, count);
        follow_changes(key, count, {.what = EventType::lie_proven, .args = {id.value}});
    }
}

std::vector<Event> EventFinder::look(const node::NodeStatus& status,
                                     std::span<const Contact> contacts,
                                     const std::map<NodeId, uint64_t>& lies) {
    // A starting node has not reached its peers yet, and a stopped one no longer watches them.
    if (status.phase == node::Phase::starting || status.state == node::NodeState::stopped)
        return {};
    now_ms_ = status.clock_ms;
    look_at_members(status, contacts);
    const uint64_t head = status.head.value;
    follow(!status.has_quorum, EventType::quorum_lost, EventType::quorum_back, head);
    look_at_ledger(status, lies);
    follow(status.state == node::NodeState::syncing, EventType::catching_up, EventType::caught_up,
           head);
    follow(is_clock_wrong(status.clock_ahead_ms), EventType::clock_off, EventType::clock_right,
           static_cast<uint64_t>(std::abs(status.clock_ahead_ms)));
    follow(!status.sheds.empty(), EventType::overloaded, EventType::relieved);
    follow(status.archive.at_risk + status.archive.out_of_reach != 0, EventType::archive_at_risk,
           EventType::archive_safe);
    return std::exchange(found_, {});
}

}  // namespace holdfast::console
