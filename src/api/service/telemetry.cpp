// All of it is in memory. The program around the node writes samples and events to files.
#include "api/service/telemetry.h"

namespace holdfast::api {

void Telemetry::add(const console::Sample& sample) {
    {
        const MutexLock lock(mutex_);
        fresh_.push_back(sample);
    }
    // If a reader has the lock, the next reader or the next sample takes this one along.
    if (!samples_mutex_.try_lock()) return;
    const MutexLock lock(samples_mutex_, std::adopt_lock);
    take_fresh();
}

void Telemetry::take_fresh() const {
    const MutexLock lock(mutex_);
    samples_.insert(samples_.end(), fresh_.begin(), fresh_.end());
    fresh_.clear();
    while (samples_.size() > console::samples_max) samples_.pop_front();
}

void Telemetry::close(WallMillis until_ms) {
    const MutexLock lock(mutex_);
    until_ms_ = until_ms;
    steps_.clear();
}

WallMillis Telemetry::closed_until() const {
    const MutexLock lock(mutex_);
    return until_ms_;
}

console::Event Telemetry::add(console::Event event) {
    const MutexLock lock(mutex_);
    if (event.number == 0) event.number = events_.empty() ? 1 : events_.back().number + 1;
    if (events_.size() == console::events_max) events_.pop_front();
    events_.push_back(event);
    return event;
}

void Telemetry::record_machine_report(NodeId from, node::MachineReport machine_report,
                                      WallMillis now_ms) {
    const MutexLock lock(mutex_);
    if (contacts_.size() >= peers_max && !contacts_.contains(from)) return;
    contacts_.try_emplace(from, console::Contact{.id = from})
        .first->second.take(std::move(machine_report), now_ms);
}

void Telemetry::add_non_voters(node::NodeStatus& status) const {
    const MutexLock lock(mutex_);
    for (const auto& [id, contact] : contacts_)
        if (const auto found = console::as_non_voter(contact, status))
            status.not_voting.push_back(*found);
    if (!status.not_voting.empty() && status.phase == node::Phase::serving)
        status.phase = node::Phase::degraded;
    if (own_problem_ && status.state != node::NodeState::stopped)
        status.problems.push_back({.kind = *own_problem_});
    if (store_problem_ && status.state != node::NodeState::stopped)
        status.problems.push_back(*store_problem_);
}

void Telemetry::set_store_problem(std::optional<node::Problem> problem) {
    const MutexLock lock(mutex_);
    store_problem_ = std::move(problem);
}

void Telemetry::set_own_problem(std::optional<node::ProblemKind> kind) {
    const MutexLock lock(mutex_);
    own_problem_ = kind;
}

void Telemetry::forget_peers(const std::function<bool(NodeId)>& is_gone) {
    const MutexLock lock(mutex_);
    std::erase_if(contacts_, [&](const auto& one) { return is_gone(one.first); });
}

void Telemetry::set_lies(std::map<NodeId, uint64_t> lies) {
    const MutexLock lock(mutex_);
    lies_ = std::move(lies);
}

void Telemetry::set_open_decisions(OpenDecisions decisions) {
    auto shared = std::make_shared<const OpenDecisions>(std::move(decisions));
    const MutexLock lock(mutex_);
    decisions_.swap(shared);
}

std::shared_ptr<const Telemetry::OpenDecisions> Telemetry::open_decisions() const {
    const MutexLock lock(mutex_);
    return decisions_;
}

std::vector<console::Sample> Telemetry::history(const console::TimeBuckets& steps) const {
    const MutexLock lock(samples_mutex_);
    take_fresh();
    return console::in_steps(samples_, steps);
}

std::vector<console::Event> Telemetry::events_after(uint64_t number) const {
    const MutexLock lock(mutex_);
    return {std::ranges::upper_bound(events_, number, {}, &console::Event::number), events_.end()};
}

std::vector<console::Contact> Telemetry::contacts() const {
    const MutexLock lock(mutex_);
    std::vector<console::Contact> all;
    all.reserve(contacts_.size());
    for (const auto& [id, contact] : contacts_) all.push_back(contact);
    return all;
}

std::map<NodeId, uint64_t> Telemetry::lies() const {
    const MutexLock lock(mutex_);
    return lies_;
}

console::NodeHistory Telemetry::past(const console::PlotRange& range) {
    UniqueLock lock(mutex_);
    const WallMillis until_ms = until_ms_;
    std::vector<console::Sample> steps = steps_[range.name];
    if (steps.empty()) {
        lock.unlock();
        steps = history(range.steps(until_ms));
        lock.lock();
        if (until_ms == until_ms_) steps_[range.name] = steps;
    }
    const auto shown = static_cast<ptrdiff_t>(
        std::min(events_.size(), console::events_shown + console::events_folded));
    return {.until_ms = until_ms,
            .steps = std::move(steps),
            .events = {events_.end() - shown, events_.end()},
            .lies = lies_};
}

}  // namespace holdfast::api
