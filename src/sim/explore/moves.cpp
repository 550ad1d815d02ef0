// Executes steps on copies of members, and numbers what comes of them.
#include "sim/explore/moves.h"

#include <csetjmp>
#include <ranges>

#include <fmt/format.h>

#include "base/check.h"

namespace holdfast::sim::explore {
namespace {

std::jmp_buf before_step;
std::string failed_check;

/// A failed CHECK is a result, and it needs a schedule like any other. So the step is left, and its
/// copy of the member is never used again. What the step had allocated is lost.
bool survives(const std::function<void()>& step) {
    set_fatal_handler([](std::string_view message) {
        failed_check = message;
        std::longjmp(before_step, 1);
    });
    if (setjmp(before_step) != 0) {
        set_fatal_handler(nullptr);
        return false;
    }
    step();
    set_fatal_handler(nullptr);
    return true;
}

template <class Id>
void sort_unique(std::vector<Id>& ids) {
    std::ranges::sort(ids);
    ids.erase(std::ranges::unique(ids).begin(), ids.end());
}

}  // namespace

Moves::Moves(const Protocol& protocol, const EngineBounds& bounds)
    : protocol_(protocol), bounds_(bounds), steps_(1), facts_(act_count), subject_of_(act_count) {
    for (const consensus::Voter& voter : protocol.members().voters) {
        if (voter.id == protocol.traits().dishonest) continue;
        StepOutput visible;
        const auto member = std::make_shared<Member>(protocol, bounds, voter.id, visible);
        honest_.push_back(voter.id);
        State start{.member = member, .id = voter.id, .origin = {}, .known = {}};
        starts_.push_back(intern(record(std::move(start), member->digest(), std::move(visible))));
    }
}

std::optional<size_t> Moves::seat_of(NodeId id) const {
    const auto at = std::ranges::find(honest_, id);
    if (at == honest_.end()) return std::nullopt;
    return static_cast<size_t>(at - honest_.begin());
}

StepId Moves::step_of(StateId state, InputId input) {
    auto& known = states_[state].known;
    const auto at = std::ranges::lower_bound(known, input, {}, &std::pair<InputId, StepId>::first);
    if (at != known.end() && at->first == input) return at->second;
    return known.emplace(at, input, execute(state, input))->second;
}

StepId Moves::execute(StateId state, InputId input) {
    const auto before = member(state);
    const bool is_act = input < act_count;
    if (!(is_act ? before->allows(static_cast<LocalAction>(input)) : before->allows(fact(input))))
        return no_step;
    ++executed_;
    const auto after = std::make_shared<Member>(before->copy());
    StepOutput visible;
    Hash32 digest;
    const bool has_survived = survives([&] {
        take(*after, input, visible);
        if (!visible.violation) digest = after->digest();
    });
    if (!has_survived)
        visible.violation = {.kind = Counterexample::Kind::check,
                             .rule = "CHECK",
                             .what = failed_check,
                             .schedule = {}};
    Step step = record({after, after->id(), {{state, input}}, {}}, digest, std::move(visible));
    const bool is_idle = step.violation == nullptr && step.target == state && step.facts.empty() &&
                         step.carried.empty() && step.promises.empty();
    return is_idle ? no_step : intern(std::move(step));
}

void Moves::take(Member& member, InputId input, StepOutput& visible) const {
    if (input < act_count) return member.take(static_cast<LocalAction>(input), visible);
    member.take(fact(input), visible);
}

std::shared_ptr<const Member> Moves::member(StateId id) {
    std::vector<StateId> missing;
    for (; states_[id].member == nullptr; id = states_[id].origin->first) missing.push_back(id);
    std::shared_ptr<const Member> made = states_[id].member;
    for (const StateId next : std::views::reverse(missing)) {
        Member member = made->copy();
        StepOutput visible;
        take(member, states_[next].origin->second, visible);
        made = states_[next].member = std::make_shared<Member>(std::move(member));
        keep(next);
    }
    return made;
}

void Moves::keep(StateId id) {
    if (!states_[id].origin) return;
    kept_.push_back(id);
    if (kept_.size() <= bounds_.members_kept_max) return;
    states_[kept_.front()].member.reset();
    kept_.pop_front();
}

Step Moves::record(State after, const Hash32& digest, StepOutput visible) {
    Step step;
    for (Promise& one : visible.promises) {
        const auto [at, is_new] =
            promise_ids_.try_emplace(std::move(one), static_cast<PromiseId>(promises_.size()));
        if (is_new) promises_.push_back(&at->first);
        step.promises.push_back(at->second);
        const bool is_for_next = at->first.ends_view && bounds_.is_safety_only;
        step.view = std::max(step.view, at->first.view + (is_for_next ? 1 : 0));
    }
    if (visible.violation) {
        step.violation = &violations_.emplace_back(std::move(*visible.violation));
        return step;
    }
    for (Fact& one : visible.facts) step.facts.push_back(intern(std::move(one)));
    sort_unique(step.facts);
    for (const Fact& message : visible.messages)
        for (Fact& one : protocol_.carry(message)) step.carried.push_back(intern(std::move(one)));
    if (protocol_.traits().leaves_views) step.view = after.member->view();
    const auto [at, is_new] = state_ids_.try_emplace(digest, static_cast<StateId>(states_.size()));
    step.target = at->second;
    if (!is_new) return step;
    states_.push_back(std::move(after));
    keep(step.target);
    return step;
}

StepId Moves::intern(Step step) {
    ByteWriter key;
    key(step.target, step.violation != nullptr ? violations_.size() : 0);
    for (const auto* ids : {&step.facts, &step.carried, &step.promises}) key.list(*ids, SIZE_MAX);
    const auto [at, is_new] =
        step_ids_.try_emplace(std::string(text_of(key.take())), static_cast<StepId>(steps_.size()));
    if (is_new) steps_.push_back(std::move(step));
    return at->second;
}

InputId Moves::intern(Fact fact) {
    ByteWriter key(fact.bytes->size() + fact.subject.size() + 32);
    key(static_cast<uint8_t>(fact.kind), fact.from, fact.to, fact.view);
    key.text(fact.subject);
    key.raw(*fact.bytes);
    const auto [at, is_new] = fact_ids_.try_emplace(std::string(text_of(key.take())),
                                                    static_cast<InputId>(facts_.size()));
    if (!is_new) return at->second;
    const auto subjects = static_cast<uint32_t>(subject_ids_.size());
    subject_of_.push_back(subject_ids_.try_emplace(fact.subject, subjects).first->second);
    facts_.push_back(std::move(fact));
    return at->second;
}

std::vector<InputId> Moves::forge(std::span<const InputId> received, uint64_t view_max) {
    std::vector<const Fact*> facts;
    for (const InputId id : received) facts.push_back(&fact(id));
    std::vector<InputId> forged;
    for (Fact& one : protocol_.forge(facts, view_max)) forged.push_back(intern(std::move(one)));
    return forged;
}

std::string Moves::describe(StateId state, InputId input) const {
    static constexpr std::array<std::string_view, act_count> acts{
        "times out",
        "sends a heartbeat",
        "proposes a payload",
        "writes its oldest waiting record",
        "crashes and restarts",
        "crashes, loses its newest block, and restarts",
        "proposes a last payload"};
    const NodeId id = id_of(state);
    if (input < act_count) return fmt::format("member {} {}", id, acts.at(input));
    const Fact& arrived = fact(input);
    if (arrived.kind == Fact::Kind::blocks)
        return fmt::format("member {} gets blocks from another ledger", id);
    return fmt::format("member {} receives from {}: {}", id, arrived.from,
                       protocol_.describe(*arrived.bytes));
}

}  // namespace holdfast::sim::explore
