// Tallies over distinct voters.
#include "consensus/quorum.h"

namespace holdfast::consensus {

Weight total_weight(const Members& members) {
    Weight whole = 0;
    for (const Voter& voter : members.voters) whole += voter.weight;
    return whole;
}

bool is_unanimous(const Members& members) {
    const Weight whole = total_weight(members);
    const auto is_dispensable = [whole](const Voter& voter) {
        return more_than_two_thirds(whole - voter.weight, whole);
    };
    return members.voters.size() > 1 && std::ranges::none_of(members.voters, is_dispensable);
}

void VoteTally::record(size_t seat, bool granted) {
    CHECK(seat < responses_.size(), "a vote for a seat that does not exist");
    if (responses_[seat] != Response::none) return;
    responses_[seat] = granted ? Response::granted : Response::refused;
}

Outcome VoteTally::outcome() const {
    const auto granted = static_cast<size_t>(std::ranges::count(responses_, Response::granted));
    const auto refused = static_cast<size_t>(std::ranges::count(responses_, Response::refused));
    const size_t needed = majority(responses_.size());
    if (granted >= needed) return Outcome::won;
    if (responses_.size() - refused < needed) return Outcome::lost;
    return Outcome::pending;
}

Outcome joint_outcome(Outcome incoming, Outcome outgoing) {
    if (incoming == Outcome::lost || outgoing == Outcome::lost) return Outcome::lost;
    if (incoming == Outcome::won && outgoing == Outcome::won) return Outcome::won;
    return Outcome::pending;
}

}  // namespace holdfast::consensus
