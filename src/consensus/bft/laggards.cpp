// Who is late or asks to be skipped, and for how long that counts.
#include "consensus/bft/laggards.h"

namespace holdfast::bft {
namespace {

constexpr size_t view_starts_max = 512;
/// Votes may never arrive in time, although proposals would. Another try costs one time-out.
constexpr Duration forgiven_after = 5s;
/// A member that has just returned needs a while, and some views, before it votes again.
constexpr Duration trails_after = 2s;
constexpr uint64_t trails_after_views = 4;

template <class Predicate>
bool weigh_less_than_a_third(const Epoch& epoch, Predicate counts) {
    consensus::Weight weight = 0;
    for (const consensus::Voter& voter : epoch.members.voters)
        if (counts(voter.id)) weight += voter.weight;
    return consensus::more_than_two_thirds(epoch.whole - weight, epoch.whole);
}

}  // namespace

void Laggards::keep_voters(const Epoch& epoch) {
    const auto is_gone = [&](const auto& entry) { return epoch.voter(entry.first) == nullptr; };
    std::erase_if(requests_, is_gone);
    std::erase_if(missed_, is_gone);
}

void Laggards::on_view(EpochView entered, Instant now) {
    ++views_;
    starts_.push_back({.place = entered, .at = now});
    if (starts_.size() > view_starts_max) starts_.pop_front();
}

void Laggards::on_request(NodeId from, SkipReason reason, Instant now) {
    requests_[from] = {.reason = reason, .until = now + skip_request_duration};
}

void Laggards::on_missed_turn(NodeId leader) {
    missed_[leader].first_seen_at.reset();
}

void Laggards::on_message(NodeId from, Instant now) {
    const auto at = missed_.find(from);
    if (at == missed_.end()) return;
    MissedTurn& missed = at->second;
    missed.trails = trails(from, now);
    missed.last_seen_at = now;
    if (!missed.first_seen_at) {
        missed.first_seen_at = now;
        missed.first_seen_after = views_;
    }
    if (now >= *missed.first_seen_at + trails_after &&
        views_ >= missed.first_seen_after + trails_after_views)
        missed.trails = true;
}

// From the end of the view, not from its start: an idle leader may wait long before it proposes.
void Laggards::on_vote(NodeId from, EpochView place, Instant now, Duration timeout) {
    if (!missed_.contains(from)) return;
    const auto next = std::ranges::find_if(starts_, [&](auto& one) { return one.place > place; });
    if (next == starts_.end() || now <= next->at + timeout) missed_.erase(from);
}

bool Laggards::MissedTurn::is_forgiven() const {
    return first_seen_at && last_seen_at >= *first_seen_at + forgiven_after;
}

SkipReason Laggards::reason_of(NodeId id, Instant now) const {
    const auto at = requests_.find(id);
    return at != requests_.end() && now < at->second.until ? at->second.reason : SkipReason::none;
}

bool Laggards::is_excused(NodeId id, const Epoch& epoch, Instant now) const {
    const auto requests = [&](NodeId one) { return reason_of(one, now) != SkipReason::none; };
    return requests(id) && weigh_less_than_a_third(epoch, requests);
}

bool Laggards::is_late(NodeId id, const Epoch& epoch, Instant now) const {
    const auto has_missed = [this](NodeId one) {
        const auto at = missed_.find(one);
        return at != missed_.end() && !at->second.is_forgiven();
    };
    return has_missed(id) && weigh_less_than_a_third(epoch, [&](NodeId one) {
               return has_missed(one) || reason_of(one, now) != SkipReason::none;
           });
}

bool Laggards::has_capacity_for(NodeId self, const Epoch& epoch, Instant now) const {
    const bool has_begun = reason_of(self, now) != SkipReason::none;
    return weigh_less_than_a_third(epoch, [&](NodeId one) {
        if (one == self) return true;
        return reason_of(one, now) != SkipReason::none && (one < self || !has_begun);
    });
}

bool Laggards::trails(NodeId id, Instant now) const {
    const auto at = missed_.find(id);
    return at != missed_.end() && at->second.trails &&
           now < at->second.last_seen_at + forgiven_after;
}

}  // namespace holdfast::bft
