// The two rules of promises: a subject has one value in a view, and a member that has promised in a
// view adds no entry in an earlier one. Every step is held to them, so the search may rely on them.
#include "sim/explore/histories.h"

namespace holdfast::sim::explore {

const Histories::Change& Histories::after(size_t seat, HistoryId before, StepId step) {
    const auto [at, is_new] = changes_.try_emplace(uint64_t{before} << 32 | step);
    if (!is_new) return at->second;
    at->second.history = before;
    for (const PromiseId promise : moves_.step(step).promises)
        if (!at->second.broken) add(seat, promise, at->second);
    return at->second;
}

HistoryId Histories::of(size_t seat, std::span<const PledgeId> pledges) {
    Promises own;
    for (const PledgeId id : pledges)
        if (pledges_[id].seat == seat) own.push_back(pledges_[id].promise);
    return intern(std::move(own));
}

void Histories::add(size_t seat, PromiseId id, Change& change) {
    Promises promises = *histories_[change.history];
    if (std::ranges::binary_search(promises, id)) return;
    Pledge pledge{.seat = seat, .promise = id, .earlier = {}};
    for (const PromiseId other : promises) {
        const bool is_second = has_same_subject(id, other);
        if (is_second && moves_.promise(id).kind == Promise::Kind::first_vote) return;
        if (is_second || stage_of(other) > stage_of(id)) change.broken = id;
        if (moves_.promise(other).kind == Promise::Kind::entry && stage_of(other) < stage_of(id))
            pledge.earlier.push_back(other);
    }
    if (change.broken) return;
    const auto [at, is_new] =
        pledge_ids_.try_emplace(pledge, static_cast<PledgeId>(pledges_.size()));
    if (is_new) pledges_.push_back(std::move(pledge));
    change.pledges.push_back(at->second);
    promises.push_back(id);
    change.history = intern(std::move(promises));
}

HistoryId Histories::intern(Promises promises) {
    uint64_t newest = 0;
    for (const PromiseId id : promises) newest = std::max(newest, stage_of(id));
    std::erase_if(promises, [&](PromiseId id) {
        return stage_of(id) < newest && moves_.promise(id).kind != Promise::Kind::entry;
    });
    std::ranges::sort(promises);
    const auto [at, is_new] =
        history_ids_.try_emplace(std::move(promises), static_cast<HistoryId>(histories_.size()));
    if (is_new) histories_.push_back(&at->first);
    return at->second;
}

bool Histories::has_same_subject(PromiseId one, PromiseId other) const {
    const Promise &first = moves_.promise(one), &second = moves_.promise(other);
    return first.view == second.view && first.subject == second.subject;
}

bool Histories::passes_over(const Pledge& later, const Pledge& entry) const {
    return moves_.promise(entry.promise).kind == Promise::Kind::entry &&
           stage_of(entry.promise) < stage_of(later.promise) &&
           !std::ranges::binary_search(later.earlier, entry.promise);
}

bool Histories::conflict(PledgeId one, PledgeId other) const {
    const Pledge &first = pledges_[one], &second = pledges_[other];
    if (first.promise == second.promise && first.seat == second.seat) return false;
    const Promise::Kind kind = moves_.promise(first.promise).kind;
    const bool is_contrary = has_same_subject(first.promise, second.promise);
    if (kind == Promise::Kind::lead && is_contrary) return true;
    if (first.seat != second.seat) return false;
    // If a view is known to have one leader, it does not matter who else got votes.
    const bool is_free = leaves_views_ && moves_.bounds().is_safety_only &&
                         (kind == Promise::Kind::vote || kind == Promise::Kind::first_vote);
    return (is_contrary && !is_free) || passes_over(first, second) || passes_over(second, first);
}

}  // namespace holdfast::sim::explore
