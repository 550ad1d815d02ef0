// Applies the rules of an exploration to a single run.
#include "sim/explore/real_run.h"

#include <fmt/format.h>

namespace holdfast::sim::explore {

RealRun::RealRun(Moves& moves, Histories& histories, uint64_t view_max)
    : moves_(&moves), histories_(&histories), view_max_(view_max), inboxes_(moves.starts().size()) {
    for (const InputId forged : moves.forge({}, view_max)) add(forged);
    for (size_t seat = 0; seat < inboxes_.size(); ++seat) take(seat, moves.starts()[seat]);
}

std::optional<Counterexample> RealRun::take(size_t seat, StepId id) {
    const auto broken = [](std::string rule, std::string what) {
        return Counterexample{.rule = std::move(rule), .what = std::move(what), .schedule = {}};
    };
    const Step& step = moves_->step(id);
    if (step.violation != nullptr) return *step.violation;
    const Histories::Change& change = change_of(seat, id);
    if (change.broken) {
        const Promise& promise = moves_->promise(*change.broken);
        return broken("promises",
                      fmt::format("member {} contradicts itself in view {}: {}",
                                  moves_->id_of(step.target), promise.view, promise.subject));
    }
    states_.at(seat) = step.target;
    promised_.at(seat) = change.history;
    const size_t intercepted = intercepted_.size();
    for (const InputId made : step.facts) {
        const Fact& fact = moves_->fact(made);
        for (const InputId other : claims_)
            if (other != made && moves_->subject_of(other) == moves_->subject_of(made))
                return broken(fact.rule, fmt::format(R"({} is both "{}" and "{}")", fact.subject,
                                                     text_of(*moves_->fact(other).bytes),
                                                     text_of(*fact.bytes)));
        add(made);
    }
    if (intercepted_.size() > intercepted)
        for (const InputId forged : moves_->forge(intercepted_, view_max_)) add(forged);
    return std::nullopt;
}

void RealRun::add(InputId id) {
    const Fact& fact = moves_->fact(id);
    const auto seat = moves_->seat_of(fact.to);
    std::vector<InputId>& all =
        fact.kind == Fact::Kind::claim ? claims_ : (seat ? inboxes_[*seat] : intercepted_);
    if (std::ranges::find(all, id) != all.end()) return;
    all.push_back(id);
    ++facts_;
}

std::vector<uint32_t> RealRun::outcome() const {
    std::vector<uint32_t> all = claims_;
    std::ranges::sort(all);
    all.insert(all.end(), promised_.begin(), promised_.end());
    return all;
}

}  // namespace holdfast::sim::explore
