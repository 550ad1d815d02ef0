// What has happened to a node and its members, as codes and numbers: so it can be shown in any
// language.
#pragma once

#include <array>
#include <map>

#include "base/codec.h"
#include "chain/members/recovery.h"
#include "console/overview.h"
#include "console/texts.h"

namespace holdfast::console {

inline constexpr size_t events_max = 500;

/// Files contain these numbers, so new ones come last.
enum class EventType : uint8_t {
    node_started,
    node_stopped,
    node_disk_full,
    node_failed,
    member_away,
    member_stopped,
    member_disk_full,
    member_back,
    quorum_lost,
    quorum_back,
    leader,
    members_changed,
    rules_changed,
    disk_low,
    disk_freed,
    clock_off,
    clock_right,
    catching_up,
    caught_up,
    overloaded,
    relieved,
    lie_proven,
    archive_at_risk,
    archive_safe,
    recurring,
    recovered,
    restarted,
};

struct Event {
    uint64_t number = 0;  ///< counts the events of this node, from 1
    WallMillis time_ms = 0;
    EventType what = EventType::node_started;
    std::array<uint64_t, 3> args{};
    bool operator==(const Event&) const = default;
};
void fields(auto& codec, Like<Event> auto& it) {
    codec(it.number, it.time_ms, it.args[0], it.args[1], it.args[2]);
    codec.one_of(it.what, EventType::node_started, EventType::restarted);
}

struct EventTypeName {
    std::string_view code;
    std::array<std::string_view, 3> args;  ///< empty: not used
    Level level = Level::well;
};
const EventTypeName& name_of(EventType what);
std::string sentence_of(const Event& event, const Texts& texts);
/// A node starts again for each recovery. Null if `kept` has this event already, or begins after
/// the recovery. The event has no time yet.
std::optional<Event> event_of(const chain::Recovery& recovery, std::span<const Event> kept);

/// Finds events by comparing each status of a node with the one before. One subject, such as a
/// member's presence, gets a few events at once, and then one for each interval. Otherwise a
/// flapping or dishonest member would push all other events out of the list.
class EventFinder {
  public:
    static constexpr uint64_t burst_max = 10;
    static constexpr WallMillis interval_ms = 600'000;

    /// The events have no numbers yet.
    std::vector<Event> look(const node::NodeStatus& status, std::span<const Contact> contacts,
                            const std::map<NodeId, uint64_t>& lies);

  private:
    struct Subject {
        uint64_t value = 0, noted = 0;  ///< the present state, and that of the newest event
        WallMillis changed_ms = 0;
        WallMillis rested_ms = 0;  ///< from then on, it may have a whole burst again
        bool is_recurring = false;
    };
    /// The event that begins a state, and the member that it is about, if any.
    using Key = std::pair<EventType, NodeId>;

    void look_at_members(const node::NodeStatus& status, std::span<const Contact> contacts);
    void look_at_ledger(const node::NodeStatus& status, const std::map<NodeId, uint64_t>& lies);
    /// Notes `event` if `value` is not the noted one, and the subject may have another event.
    void follow(const Key& key, uint64_t value, Event event);
    void follow(bool is_so, EventType begins, EventType ends, uint64_t arg = 0);
    /// The same, but the first value is no event.
    void follow_changes(const Key& key, uint64_t value, const Event& event);

    std::vector<Event> found_;
    WallMillis now_ms_ = 0;
    std::map<Key, Subject> subjects_;
};

}  // namespace holdfast::console
