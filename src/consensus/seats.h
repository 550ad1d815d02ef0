// Seats of {node, incarnation}, for engines that identify voters by their journals. A node that
// lost its journal returns with another incarnation, and so as another voter: the new journal
// cannot know what the old one promised. See crash_faults/README.md.
#pragma once

#include <vector>

#include "base/codec.h"
#include "base/number.h"

namespace holdfast::consensus {

inline constexpr size_t voters_max = 128;

struct Seat {
    NodeId id;
    uint64_t incarnation = 0;  ///< 0: a founder whose incarnation is not recorded yet
    auto operator<=>(const Seat&) const = default;
};

/// The sender's identity, which is in every message.
struct SenderId {
    uint64_t incarnation = 0;
    bool rejoined =
        false;  ///< its journal replaced a lost one; true for that journal's whole lifetime
    auto operator<=>(const SenderId&) const = default;
};

/// A seat without a recorded incarnation belongs to the founder's first journal, and to no other.
inline bool matches_seat(const Seat& seat, const SenderId& identity) {
    return seat.incarnation == 0 ? !identity.rejoined : seat.incarnation == identity.incarnation;
}

/// The seats must ascend by id. Null if the node has none.
const Seat* find_seat(const std::vector<Seat>& seats, NodeId id);
/// The founding set: no incarnation is known yet. `Node` is any type with an id.
template <class Node>
std::vector<Seat> founding_seats(const std::vector<Node>& nodes) {
    std::vector<Seat> seats;
    seats.reserve(nodes.size());
    for (const Node& node : nodes) seats.push_back({.id = node.id, .incarnation = 0});
    return seats;
}
/// Whether both sets have the same voters. A founder stays the same voter when its incarnation is
/// recorded.
bool are_same_voters(const std::vector<Seat>& now, const std::vector<Seat>& next);
/// The next seat of a member. `now` is its present seat, null if none;
/// `has_all`: its journal has what a new voter needs.
Seat next_seat(NodeId id, const Seat* now, const SenderId& identity, bool has_all);

void fields(auto& codec, Like<Seat> auto& it) {
    codec(it.id, it.incarnation);
}
/// Look-ups use binary search, and a voter listed twice would vote twice.
void seats(auto& codec, Like<std::vector<Seat>> auto& all) {
    codec.list(all, voters_max);
    codec.expect([&] { return is_ascending(all, &Seat::id); });
}
void fields(auto& codec, Like<SenderId> auto& it) {
    codec(it.incarnation, it.rejoined);
}

}  // namespace holdfast::consensus
