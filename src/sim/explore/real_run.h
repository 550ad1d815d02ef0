// One real run: each member is in one state, and only facts of this very run exist.
#pragma once

#include "sim/explore/histories.h"
#include "sim/explore/tuple.h"

namespace holdfast::sim::explore {

struct MemberInput {
    size_t seat = 0;
    InputId input = 0;
};

class RealRun {
  public:
    RealRun(Moves& moves, Histories& histories, uint64_t view_max);

    /// What the turn would do. An arriving fact must be in the member's inbox.
    StepId step_of(MemberInput turn) { return moves_->step_of(states_.at(turn.seat), turn.input); }
    const Histories::Change& change_of(size_t seat, StepId step) {
        return histories_->after(seat, promised_.at(seat), step);
    }
    /// Returns the rule that the step breaks, without a schedule. Then the run is over.
    std::optional<Counterexample> take(size_t seat, StepId id);

    [[nodiscard]] const Tuple& states() const { return states_; }
    /// All that was ever sent to the member, or can be forged for it, oldest first.
    [[nodiscard]] const std::vector<InputId>& inbox(size_t seat) const { return inboxes_[seat]; }
    [[nodiscard]] size_t facts() const { return facts_; }
    /// What members have promised and claimed.
    [[nodiscard]] std::vector<uint32_t> outcome() const;

  private:
    void add(InputId id);

    Moves* moves_;
    Histories* histories_;
    uint64_t view_max_;
    Tuple states_{}, promised_{};
    std::vector<std::vector<InputId>> inboxes_;
    std::vector<InputId> claims_, intercepted_;
    size_t facts_ = 0;
};

}  // namespace holdfast::sim::explore
