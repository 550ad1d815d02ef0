// The voters of an epoch, early messages of the next, and the proposals that a member holds.
#include "consensus/bft/pending_state.h"

#include "base/check.h"

namespace holdfast::bft {

Epoch::Epoch(uint64_t number_given, const consensus::Members& voters)
    : number(number_given), members(voters), whole(consensus::total_weight(voters)) {
    for (const consensus::Voter& one : voters.voters) turns.push_back({one.id, one.weight});
}

const consensus::Voter* Epoch::voter(NodeId id) const {
    const auto at = std::ranges::lower_bound(members.voters, id, {}, &consensus::Voter::id);
    return at != members.voters.end() && at->id == id ? &*at : nullptr;
}

bool Epoch::has_quorum(const Certificate& certificate) const {
    consensus::Weight weight = 0;
    for (const auto& [signer, signature] : certificate.signatures) {
        const consensus::Voter* one = voter(signer);
        if (one == nullptr) return false;
        weight += one->weight;
    }
    return consensus::more_than_two_thirds(weight, whole);
}

bool Epoch::can_exclude(consensus::Weight part) const {
    const consensus::Weight quorum = whole * 2 / 3 + 1;
    const consensus::Weight dishonest_max = (whole - 1) / 3;
    return part + quorum > whole + dishonest_max;
}

bool Epoch::can_replace_journal_of(NodeId id) const {
    const consensus::Voter* one = voter(id);
    return one == nullptr || is_unanimous() ||
           consensus::more_than_two_thirds(whole - one->weight, whole);
}

void EarlyMessages::keep(NodeId from, const Body& body, const Epoch& present) {
    // Enough for the votes of two views.
    constexpr ptrdiff_t votes_max = 4;
    const auto* propose = std::get_if<Propose>(&body);
    const auto* vote = std::get_if<Vote>(&body);
    if (propose == nullptr && vote == nullptr) return;
    const EpochView place = propose != nullptr ? propose->candidate.proposal.place
                                               : place_of(vote->signed_statement.statement);
    if (place.epoch != present.number + 1 || place.view > 2 || present.voter(from) == nullptr)
        return;
    // So at most two proposals take memory.
    if (propose != nullptr && chain::leader_of(present.turns, place.epoch, place.view) != from)
        return;
    const auto kept = std::ranges::count_if(messages_, [&](const auto& one) {
        return one.first == from && one.second.index() == body.index();
    });
    if (kept < (propose != nullptr ? 1 : votes_max)) messages_.emplace_back(from, body);
}

// Two maps, so that searches of the open candidates do not meet the delivered ones.

const CandidateEntry* Candidates::find(const Hash32& digest) const {
    for (const Map* map : {&open_, &settled_})
        if (const auto at = map->find(digest); at != map->end()) return &at->second;
    return nullptr;
}

CandidateEntry* Candidates::find(const Hash32& digest) {
    for (Map* map : {&open_, &settled_})
        if (const auto at = map->find(digest); at != map->end()) return &at->second;
    return nullptr;
}

CandidateEntry& Candidates::add(const Candidate& candidate) {
    if (CandidateEntry* known = find(candidate.digest)) return *known;
    CandidateEntry& known = open_[candidate.digest];
    known.candidate = candidate;
    return known;
}

const Certificate& Candidates::mark_delivered(const Hash32& digest,
                                              const Certificate& certificate) {
    if (auto node = open_.extract(digest)) {
        settled_bytes_ += node.mapped().candidate.payload->size();
        order_.push_back(digest);
        settled_.insert(std::move(node));
    }
    CandidateEntry* known = find(digest);
    CHECK(known != nullptr, "what is delivered is here");
    known->certificate = certificate;
    return *known->certificate;
}

void Candidates::forget_old() {
    while (order_.size() > 1 && settled_bytes_ > settled_bytes_max_) {
        const auto oldest = settled_.find(order_.front());
        settled_bytes_ -= oldest->second.candidate.payload->size();
        settled_.erase(oldest);
        order_.pop_front();
    }
}

}  // namespace holdfast::bft
