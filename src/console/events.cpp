// A change that is over before the next look leaves no event. So a flapping member causes at most
// one a second.
#include "console/events.h"

#include <algorithm>
#include <utility>

#include "console/format.h"

namespace holdfast::console {

const HappeningName& name_of(Happening what) {
    constexpr std::array<std::string_view, 3> count{"member", "inTouch", "members"};
    static constexpr auto names = std::to_array<HappeningName>({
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
    });
    static_assert(names.size() == static_cast<size_t>(Happening::archive_safe) + 1);
    return names[static_cast<size_t>(what)];
}

std::string sentence_of(const Event& event, const Words& words) {
    const HappeningName& name = name_of(event.what);
    std::vector<std::string> values(name.args.size());
    for (size_t i = 0; i < values.size(); ++i)
        values[i] =
            name.args[i] == "member" ? std::to_string(event.args[i]) : grouped(event.args[i]);
    return words.say("event." + std::string(name.code), values);
}

void EventFinder::note(Happening what, const std::array<uint64_t, 3>& args) {
    found_.push_back({.time_ms = now_ms_, .what = what, .args = args});
}

void EventFinder::follow(bool& state, bool now, Happening begins, Happening ends, uint64_t arg) {
    if (std::exchange(state, now) != now) note(now ? begins : ends, {arg});
}

void EventFinder::look_at_members(const node::NodeStatus& status,
                                  std::span<const Contact> contacts) {
    const uint64_t members = status.members.members.size();
    std::set<NodeId> away;
    for (const node::MissingMember& one : status.missing) {
        away.insert(one.id);
        if (away_.contains(one.id)) continue;
        const Cause cause = cause_of(one, contacts);
        note(cause == Cause::disk_full ? Happening::member_disk_full
             : cause == Cause::stopped ? Happening::member_stopped
                                       : Happening::member_away,
             {one.id.value, status.members_in_touch, members});
        found_.back().time_ms = one.since_ms;
    }
    for (const NodeId id : away_)
        if (!away.contains(id) && status.members.find(id) != nullptr)
            note(Happening::member_back, {id.value, status.members_in_touch, members});
    away_ = std::move(away);

    std::set<NodeId> low;
    for (const Contact& one : contacts) {
        if (!one.vitals || status.members.find(one.id) == nullptr) continue;
        bool was_low = disks_low_.contains(one.id);
        if (!was_low && one.vitals->is_disk_low) {
            // Or a dishonest member could push all other events out of the list within minutes.
            constexpr WallMillis quiet_ms = 600'000;
            WallMillis& quiet_until = disk_quiet_until_[one.id];
            if (now_ms_ < quiet_until) continue;
            quiet_until = now_ms_ + quiet_ms;
        }
        follow(was_low, one.vitals->is_disk_low, Happening::disk_low, Happening::disk_freed,
               one.id.value);
        if (one.vitals->is_disk_low) low.insert(one.id);
    }
    disks_low_ = std::move(low);
}

void EventFinder::look_at_ledger(const node::NodeStatus& status,
                                 const std::map<NodeId, uint64_t>& lies) {
    // With bft, the leader changes with each block.
    const bool is_elected = status.engine == "raft" || status.engine == "paxos";
    if (is_elected && status.agreement.leader && status.agreement.leader != leader_) {
        leader_ = status.agreement.leader;
        note(Happening::leader, {leader_->value});
    }
    if (std::exchange(epoch_, status.members.epoch).value_or(status.members.epoch) != *epoch_)
        note(Happening::members_changed, {status.members.members.size()});
    if (std::exchange(rules_, status.rules.number).value_or(status.rules.number) != *rules_)
        note(Happening::rules_changed, {*rules_});
    for (const auto& [id, count] : lies)
        if (const auto known = lies_.find(id); known != lies_.end() && known->second < count)
            note(Happening::lie_proven, {id.value});
    lies_ = lies;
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
    follow(lacks_quorum_, !status.has_quorum, Happening::quorum_lost, Happening::quorum_back, head);
    look_at_ledger(status, lies);
    follow(is_behind_, status.state == node::NodeState::syncing, Happening::catching_up,
           Happening::caught_up, head);
    follow(is_clock_off_, is_clock_wrong(status.clock_ahead_ms), Happening::clock_off,
           Happening::clock_right, static_cast<uint64_t>(std::abs(status.clock_ahead_ms)));
    follow(is_overloaded_, !status.sheds.empty(), Happening::overloaded, Happening::relieved);
    follow(is_at_risk_, status.archive.at_risk + status.archive.out_of_reach != 0,
           Happening::archive_at_risk, Happening::archive_safe);
    return std::exchange(found_, {});
}

}  // namespace holdfast::console
