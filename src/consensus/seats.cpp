// Seats: look-up and replacement.
#include "consensus/seats.h"

#include <algorithm>

namespace holdfast::consensus {

const Seat* find_seat(const std::vector<Seat>& seats, NodeId id) {
    const auto found = std::ranges::lower_bound(seats, id, {}, &Seat::id);
    return found != seats.end() && found->id == id ? &*found : nullptr;
}

bool are_same_voters(const std::vector<Seat>& now, const std::vector<Seat>& next) {
    return std::ranges::equal(now, next, [](const Seat& a, const Seat& b) {
        return a.id == b.id && (a.incarnation == b.incarnation || a.incarnation == 0);
    });
}

Seat next_seat(NodeId id, const Seat* now, const SenderId& identity, bool has_all) {
    const Seat kept = now != nullptr ? *now : Seat{.id = id, .incarnation = 0};
    const Seat named{.id = id, .incarnation = identity.incarnation};
    if (now != nullptr && matches_seat(*now, identity))
        return identity.incarnation == 0 ? kept : named;
    // Another incarnation: the journal with this seat's promises is gone, so the new one gets the
    // seat as a new voter would.
    const bool nameless = identity.incarnation == 0 && identity.rejoined;
    return has_all && !nameless ? named : kept;
}

}  // namespace holdfast::consensus
