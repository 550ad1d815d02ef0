// A world (world.h) mixes facts from states of one member that exclude each other. So a rule that
// is broken there is only a suspicion, until a real run breaks it too.
#pragma once

#include "sim/explore/histories.h"
#include "sim/explore/moves.h"
#include "sim/explore/tuple.h"
#include "sim/explore/world.h"

namespace holdfast::sim::explore {

// Whether some schedule leads from a state to a new decision. The schedule has two parts:
// 1. Each member becomes quiescent by itself: its disk writes, and its timers expire. All messages
//    are lost. With a dishonest member, it gets all facts that exist instead.
// 2. The network is sound, and the dishonest member is silent. Members send heartbeats, propose and
//    time out in some order, until all have a block with a payload from this part.
// Many states lead to the same one, so there are few of them to try in the second part.

class Progress {
  public:
    explicit Progress(Moves& moves) : moves_(moves), seats_(moves.starts().size()) {}

    StateId quiesce(StateId state, std::span<const InputId> inbox);
    /// Null if a new decision is possible, and no rule is broken on the way. The members must be
    /// quiescent.
    std::optional<Counterexample> find_stall(const Tuple& states);

  private:
    bool is_possible(const Tuple& states);
    StateId after(StateId state, InputId input, std::deque<InputId>* network);
    StateId written(StateId state, std::deque<InputId>* network);
    /// Then all messages arrive, until there are no more.
    Tuple play(Tuple states, size_t seat, InputId input);
    [[nodiscard]] bool has_decided(const Tuple& states) const;

    Moves& moves_;
    size_t seats_;
    TupleSet possible_;
    const Counterexample* broken_ = nullptr;  ///< since the last call of `find_stall`
};

/// A schedule within the promises of `world`, from which no single step can be left out. Null if
/// none is found. With `progress`, a run that ends where no progress is possible counts too.
std::optional<Counterexample> confirm(const World& world, Moves& moves, Histories& histories,
                                      Progress* progress);

struct MemberInput {
    size_t seat = 0;
    InputId input = 0;
};

/// One real run: each member is in one state, and only facts of this very run exist.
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
