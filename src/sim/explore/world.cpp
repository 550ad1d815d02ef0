// Gives every fact to every state of its receiver, until nothing new comes of it.
#include "sim/explore/world.h"

#include <set>

namespace holdfast::sim::explore {
namespace {

template <class T>
T& grown_to(std::vector<T>& all, uint32_t id) {
    if (id >= all.size()) all.resize(id + id / 4 + 1);
    return all[id];
}

/// False if it is there already.
bool note(std::vector<HistoryId>& histories, HistoryId history) {
    if (std::ranges::find(histories, history) != histories.end()) return false;
    histories.push_back(history);
    return true;
}

}  // namespace

World::World(Moves& moves, Histories& histories, uint64_t view_max)
    : moves_(moves), histories_(histories), view_max_(view_max), sides_(moves.starts().size()) {
    for (uint32_t seat = 0; seat < seats(); ++seat)
        arrive(Histories::empty, moves.starts()[seat], {.seat = seat});
    close();
}

void World::include(PledgeId pledge) {
    Mark mark{.facts = facts_.size(),
              .taken = taken_.size(),
              .heard = heard_.size(),
              .waits = waits_.size()};
    for (size_t seat = 0; seat < seats(); ++seat) {
        mark.places.at(seat) = static_cast<uint32_t>(sides_[seat].places.size());
        mark.inboxes.at(seat) = static_cast<uint32_t>(sides_[seat].inbox.size());
    }
    marks_.push_back(mark);
    included_.push_back(pledge);
    pledges_[pledge].is_included = true;
    for (size_t i = 0; i < pledges_[pledge].waiting.size(); ++i)
        take(Waiting(pledges_[pledge].waiting[i]));
    close();
}

void World::rewind() {
    const Mark& mark = marks_.back();
    pledges_[included_.back()].is_included = false;
    included_.pop_back();
    for (size_t seat = 0; seat < seats(); ++seat) {
        Side& side = sides_[seat];
        side.places_done = mark.places.at(seat);
        side.inbox_done = mark.inboxes.at(seat);
        for (; side.places.size() > side.places_done; side.places.pop_back())
            reached_with_[side.places.back().state].pop_back();
        side.inbox.resize(side.inbox_done);
    }
    for (; waits_.size() > mark.waits; waits_.pop_back()) {
        std::vector<Waiting>& waiting = pledges_[waits_.back()].waiting;
        waiting.pop_back();
        if (waiting.empty()) offered_.pop_back();
    }
    for (; taken_.size() > mark.taken; taken_.pop_back()) taken_with_[taken_.back()].pop_back();
    for (; facts_.size() > mark.facts; facts_.pop_back()) {
        const InputId id = facts_.back();
        known_[id].exists = false;
        if (moves_.fact(id).kind == Fact::Kind::claim && claimed_[moves_.subject_of(id)] == id)
            claimed_[moves_.subject_of(id)] = 0;
    }
    heard_.resize(mark.heard);
    forged_from_ = mark.heard;
    suspects_.clear();
    marks_.pop_back();
}

void World::close() {
    for (bool grows = true; grows && suspects_.empty();) {
        if (forged_from_ != heard_.size()) {
            forged_from_ = heard_.size();
            for (const InputId id : moves_.forge(heard_, view_max_)) add(id, std::nullopt);
        }
        grows = false;
        for (uint32_t seat = 0; seat < seats(); ++seat) grows = close(seat) || grows;
    }
}

bool World::close(uint32_t seat) {
    Side& side = sides_[seat];
    const size_t inbox = side.inbox.size();
    if (side.places_done == side.places.size() && side.inbox_done == inbox) return false;
    for (uint32_t from = side.inbox_done == inbox ? static_cast<uint32_t>(side.places_done) : 0;
         from < side.places.size() && suspects_.empty() && !moves_.is_full(); ++from) {
        const Place place = side.places[from];
        const bool is_new = from >= side.places_done;
        for (InputId act = 0; is_new && act < bounded_act_count; ++act)
            attempt(place, {seat, from, act});
        for (size_t i = is_new ? 0 : side.inbox_done; i < inbox; ++i)
            attempt(place, {seat, from, side.inbox[i]});
    }
    side.places_done = side.places.size();
    side.inbox_done = inbox;
    return true;
}

void World::attempt(const Place& place, Cause cause) {
    const StepId step = moves_.step_of(place.state, cause.input);
    if (step == no_step || !note(grown_to(taken_with_, step), place.history)) return;
    taken_.push_back(step);
    const Step& next = moves_.step(step);
    const bool is_beyond = next.view > view_max_;
    if (next.promises.empty()) return is_beyond ? void() : arrive(place.history, step, cause);
    const Histories::Change& change = histories_.after(cause.seat, place.history, step);
    if (!is_beyond || change.broken) take({&change, step, cause});
}

void World::take(const Waiting& next) {
    for (const PledgeId pledge : next.change->pledges) {
        Pledged& pledged = grown_to(pledges_, pledge);
        if (pledged.is_included) continue;
        if (pledged.waiting.empty()) offered_.push_back(pledge);
        pledged.waiting.push_back(next);
        return waits_.push_back(pledge);
    }
    if (!next.change->broken) return arrive(next.change->history, next.step, next.cause);
    if (suspects_.empty()) suspects_ = {next.cause};
}

void World::arrive(HistoryId history, StepId id, Cause cause) {
    Side& side = sides_[cause.seat];
    const Step& step = moves_.step(id);
    if (step.violation != nullptr) {
        if (suspects_.empty()) suspects_ = {cause};
        return;
    }
    if (note(grown_to(reached_with_, step.target), history))
        side.places.push_back({history, step.target, cause});
    for (const InputId fact : step.facts) add(fact, cause);
}

void World::add(InputId id, std::optional<Cause> cause) {
    Known& known = grown_to(known_, id);
    if (known.exists) return;
    known = {.exists = true, .cause = cause};
    facts_.push_back(id);
    const Fact& fact = moves_.fact(id);
    if (fact.kind != Fact::Kind::claim) {
        const auto seat = moves_.seat_of(fact.to);
        return (seat ? sides_[*seat].inbox : heard_).push_back(id);
    }
    InputId& claimed = grown_to(claimed_, moves_.subject_of(id));
    if (claimed == 0)
        claimed = id;
    else if (suspects_.empty())
        suspects_ = {*known_[claimed].cause, *cause};
}

std::vector<InputId> World::facts_behind(std::vector<Cause> causes) const {
    std::set<InputId> facts;
    std::set<std::pair<uint32_t, uint32_t>> places;
    const auto need = [&](InputId id) {
        if (facts.insert(id).second && known_[id].cause) causes.push_back(*known_[id].cause);
    };
    // Any of them may be part of a forged message.
    std::ranges::for_each(heard_, need);
    while (!causes.empty()) {
        const Cause cause = causes.back();
        causes.pop_back();
        if (cause.from == Cause::start) continue;
        if (cause.input >= act_count) need(cause.input);
        if (places.emplace(cause.seat, cause.from).second)
            causes.push_back(sides_[cause.seat].places[cause.from].cause);
    }
    return {facts.begin(), facts.end()};
}

}  // namespace holdfast::sim::explore
