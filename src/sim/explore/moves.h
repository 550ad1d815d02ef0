// Every state of a single member that was met, and where each input leads from there. An engine
// executes each step once: after that, states, facts and steps are only numbers.
#pragma once

#include <deque>
#include <map>
#include <unordered_map>

#include "sim/explore/member.h"

namespace holdfast::sim::explore {

using StateId = uint32_t;
using StepId = uint32_t;
using PromiseId = uint32_t;
/// Something that can happen to a member: a LocalAction, or from `act_count` on, a fact that
/// arrives.
using InputId = uint32_t;

constexpr InputId input_of(LocalAction act) {
    return static_cast<InputId>(act);
}
/// The acts that are tried in every state.
inline constexpr InputId bounded_act_count = input_of(LocalAction::propose_at_end);

struct Step {
    StateId target = 0;
    std::vector<InputId> facts;
    std::vector<InputId> carried;  ///< what a sound network makes of its messages
    std::vector<PromiseId> promises;
    uint64_t view = 0;                          ///< the highest that the member acts in
    const Counterexample* violation = nullptr;  ///< then there is no target
};
/// The input is not possible, or has no effect.
inline constexpr StepId no_step = 0;

class Moves {
  public:
    Moves(const Protocol& protocol, const EngineBounds& bounds);

    /// The first step of each honest member.
    [[nodiscard]] const std::vector<StepId>& starts() const { return starts_; }
    /// The place of an honest member in `starts`; none for the dishonest one.
    [[nodiscard]] std::optional<size_t> seat_of(NodeId id) const;
    StepId step_of(StateId state, InputId input);
    InputId intern(Fact fact);
    /// As Protocol::forge.
    std::vector<InputId> forge(std::span<const InputId> received, uint64_t view_max);

    [[nodiscard]] const Step& step(StepId id) const { return steps_[id]; }
    /// Makes it again if it was not kept.
    std::shared_ptr<const Member> member(StateId id);
    [[nodiscard]] NodeId id_of(StateId id) const { return states_[id].id; }
    [[nodiscard]] const Fact& fact(InputId id) const { return facts_[id]; }
    /// Of a claim: a number that all claims about the same subject have.
    [[nodiscard]] uint32_t subject_of(InputId id) const { return subject_of_[id]; }
    [[nodiscard]] const Promise& promise(PromiseId id) const { return *promises_[id]; }
    [[nodiscard]] const Protocol& protocol() const { return protocol_; }
    [[nodiscard]] const EngineBounds& bounds() const { return bounds_; }
    [[nodiscard]] size_t states() const { return states_.size(); }
    [[nodiscard]] bool is_full() const { return states_.size() > bounds_.part_states_max; }
    [[nodiscard]] uint64_t executed() const { return executed_; }
    /// One line of a schedule.
    [[nodiscard]] std::string describe(StateId state, InputId input) const;

  private:
    struct State {
        std::shared_ptr<const Member> member;  ///< null if it is not kept
        NodeId id;
        std::optional<std::pair<StateId, InputId>> origin;  ///< none for a start, which is kept
        std::vector<std::pair<InputId, StepId>> known;      ///< by ascending input
    };

    StepId execute(StateId state, InputId input);
    void take(Member& member, InputId input, StepOutput& visible) const;
    Step record(State after, const Hash32& digest, StepOutput visible);
    void keep(StateId id);
    StepId intern(Step step);

    const Protocol& protocol_;
    const EngineBounds& bounds_;
    std::vector<StepId> starts_;
    std::vector<NodeId> honest_;
    std::deque<State> states_;
    std::deque<StateId> kept_;  ///< oldest first
    std::unordered_map<Hash32, StateId> state_ids_;
    std::deque<Step> steps_;
    std::unordered_map<std::string, StepId> step_ids_;
    std::deque<Fact> facts_;
    std::unordered_map<std::string, InputId> fact_ids_;
    std::vector<uint32_t> subject_of_;
    std::unordered_map<std::string, uint32_t> subject_ids_;
    std::vector<const Promise*> promises_;
    std::map<Promise, PromiseId> promise_ids_;
    std::deque<Counterexample> violations_;
    uint64_t executed_ = 0;
};

}  // namespace holdfast::sim::explore
