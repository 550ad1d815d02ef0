// Two maps, so that searches of the open candidates do not meet the delivered ones.
#include "consensus/bft/candidates.h"

#include "base/check.h"

namespace holdfast::bft {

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
