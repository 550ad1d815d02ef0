// Whether some schedule leads from a state to a new decision. The schedule has two parts:
// 1. Each member becomes quiescent by itself: its disk writes, and its timers expire. All messages
//    are lost. With a dishonest member, it gets all facts that exist instead.
// 2. The network is sound, and the dishonest member is silent. Members send heartbeats, propose and
//    time out in some order, until all have a block with a payload from this part.
// Many states lead to the same one, so there are few of them to try in the second part.
#pragma once

#include "sim/explore/moves.h"
#include "sim/explore/tuple.h"

namespace holdfast::sim::explore {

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

}  // namespace holdfast::sim::explore
