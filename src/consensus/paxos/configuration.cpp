// Configurations, schedules and checkpoints: look-up.
#include "consensus/paxos/configuration.h"

#include "base/check.h"

namespace holdfast::paxos {

const Seat* Configuration::find(NodeId id) const {
    return consensus::find_seat(voters, id);
}

bool Configuration::seats(NodeId id, const SenderId& identity) const {
    const Seat* seat = find(id);
    return seat != nullptr && matches_seat(*seat, identity);
}

Configuration Configuration::founding(const consensus::Members& members) {
    return {.epoch = members.epoch, .voters = consensus::founding_seats(members.voters)};
}

const Term& Schedule::at(Slot slot) const {
    CHECK(!terms_.empty(), "a schedule is never empty");
    const auto after = std::ranges::upper_bound(terms_, slot, {}, &Term::from);
    return after == terms_.begin() ? *after : *std::prev(after);
}

void Schedule::drop_before(Slot slot) {
    while (terms_.size() > 1 && terms_[1].from <= slot) terms_.erase(terms_.begin());
}

std::vector<Term> Schedule::as_of(Slot slot, size_t alpha) const {
    std::vector<Term> terms;
    for (const Term& term : terms_) {
        if (term.from > slot + alpha && !terms.empty()) break;
        if (term.from <= slot.next()) terms.clear();
        terms.push_back(term);
    }
    return terms;
}

std::vector<const Configuration*> Schedule::open_at(Slot slot) const {
    std::vector<const Configuration*> open{&at(slot).configuration};
    for (const Term& term : terms_)
        if (term.from > slot) open.push_back(&term.configuration);
    return open;
}

Checkpoint checkpoint_of(const consensus::Base& base) {
    if (auto checkpoint = decoded<Checkpoint>(base.checkpoint)) return *checkpoint;
    return {.slot = Slot{},
            .position = base.applied,
            .terms = {{Slot{}, Configuration::founding(base.members)}}};
}

}  // namespace holdfast::paxos
