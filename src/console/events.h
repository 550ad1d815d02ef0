// What has happened to a node and its members, as codes and numbers: so it can be said in any
// language.
#pragma once

#include <array>
#include <set>

#include "base/codec.h"
#include "console/overview.h"
#include "console/words.h"

namespace holdfast::console {

inline constexpr size_t events_max = 500;

/// Files contain these numbers, so new ones come last.
enum class Happening : uint8_t {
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
};

struct Event {
    uint64_t number = 0;  ///< counts the events of this node, from 1
    WallMillis time_ms = 0;
    Happening what = Happening::node_started;
    std::array<uint64_t, 3> args{};
    bool operator==(const Event&) const = default;
};
void fields(auto& codec, Like<Event> auto& it) {
    codec(it.number, it.time_ms, it.args[0], it.args[1], it.args[2]);
    codec.one_of(it.what, Happening::node_started, Happening::archive_safe);
}

struct HappeningName {
    std::string_view code;
    std::array<std::string_view, 3> args;  ///< empty: not used
    Level level = Level::well;
};
const HappeningName& name_of(Happening what);
std::string sentence_of(const Event& event, const Words& words);

/// Finds events by comparing each status of a node with the one before.
class EventFinder {
  public:
    /// The events have no numbers yet.
    std::vector<Event> look(const node::NodeStatus& status, std::span<const Contact> contacts,
                            const std::map<NodeId, uint64_t>& lies);

  private:
    void look_at_members(const node::NodeStatus& status, std::span<const Contact> contacts);
    void look_at_ledger(const node::NodeStatus& status, const std::map<NodeId, uint64_t>& lies);
    void note(Happening what, const std::array<uint64_t, 3>& args = {});
    /// Notes `begins` or `ends` if `state` changes.
    void follow(bool& state, bool now, Happening begins, Happening ends, uint64_t arg = 0);

    std::vector<Event> found_;
    WallMillis now_ms_ = 0;
    std::set<NodeId> away_, disks_low_;
    std::map<NodeId, WallMillis> disk_quiet_until_;
    std::optional<NodeId> leader_;
    std::optional<uint64_t> epoch_, rules_;
    std::map<NodeId, uint64_t> lies_;
    bool lacks_quorum_ = false, is_clock_off_ = false, is_behind_ = false;
    bool is_overloaded_ = false, is_at_risk_ = false;
};

}  // namespace holdfast::console
