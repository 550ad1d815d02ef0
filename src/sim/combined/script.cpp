// Only `wait` takes events from the schedule, so no action may call it.
#include "sim/combined/script.h"

#include <algorithm>

#include <fmt/ranges.h>

#include "sim/plan/draw.h"

namespace holdfast::sim {

Script::Script(uint64_t seed) : seed_(seed), random_(draw(seed, "script")) {}

Duration Script::a_while(Duration least, Duration most) {
    const uint64_t more = random_.between(0, static_cast<uint64_t>((most - least).count()));
    return least + from_us(more);
}

void Script::after(Duration time, std::function<void()> action) {
    schedule_.at(now() + time, random_.next(), std::move(action));
}

void Script::every(Duration mean, std::function<void()> action) {
    after(a_while(mean / 2, mean * 3 / 2), [this, mean, action = std::move(action)] {
        action();
        every(mean, action);
    });
}

bool Script::wait(Duration most, const std::function<bool()>& is_done) {
    constexpr Duration look_interval = 100ms;
    for (const Duration end = now() + most; !is_broken();) {
        if (is_done && is_done()) return true;
        if (now() >= end) break;
        const Duration next_look = std::min(end, now() + look_interval);
        while (schedule_.next().value_or(end) < next_look && !is_broken()) {
            const auto action = schedule_.take();
            trace_ = mix(trace_, static_cast<uint64_t>(now().count()));
            ++events_;
            action();
        }
        schedule_.move_to(next_look);
    }
    return false;
}

void Script::demand(std::string_view checker, Duration within, const std::string& what,
                    const std::function<bool()>& is_done) {
    if (!wait(within, is_done))
        violate(checker, fmt::format("not within {} s: {}", within / 1s, what));
}

void Script::add_watch(std::string ledger, const ObserverList& watch) {
    watches_.emplace_back(std::move(ledger), &watch);
}

void Script::violate(std::string_view checker, std::string what) {
    if (!is_broken())
        violations_.push_back(
            {.checker = std::string(checker), .what = std::move(what), .at = now()});
}

bool Script::is_broken() const {
    return !violations_.empty() || std::ranges::any_of(watches_, [](const auto& one) {
        return !one.second->violations().empty();
    });
}

void Script::note(std::string_view text) {
    constexpr size_t notes_max = 100;
    if (is_broken()) return;
    if (story_.size() == notes_max) story_.pop_front();
    story_.push_back(fmt::format("{}.{} s {}", now() / 1s, now() % 1s / 100ms, text));
}

Outcome Script::outcome() const {
    Outcome sum{.seed = seed_, .violations = violations_, .trace = trace_, .simulated = now()};
    sum.events = events_;
    sum.faults = counts_;
    for (const auto& [ledger, watch] : watches_) {
        for (Violation violation : watch->violations()) {
            violation.what = fmt::format("{}: {}", ledger, violation.what);
            sum.violations.push_back(std::move(violation));
        }
        sum.trace = mix(sum.trace, watch->trace());
        sum.engine_steps += watch->engine_steps;
        sum.elections += watch->views_led();
    }
    if (sum.violations.empty()) return sum;
    const std::string& first = sum.violations.front().checker;
    sum.verdict = first == "liveness" || first == "undo" ? Verdict::liveness : Verdict::safety;
    sum.violations.push_back(
        {.checker = "story", .what = fmt::format("{}", fmt::join(story_, "; ")), .at = now()});
    return sum;
}

}  // namespace holdfast::sim
