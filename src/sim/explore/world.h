// All that can be true while the members have promised certain things: every fact that they can
// have made, and every state in which each of them can have been. It only grows, or is rewound.
#pragma once

#include "sim/explore/histories.h"
#include "sim/explore/tuple.h"

namespace holdfast::sim::explore {

class World {
  public:
    /// A state of a member, with what it has promised on the way there.
    struct LocalState {
        HistoryId history = 0;
        StateId state = 0;
    };

    World(Moves& moves, Histories& histories, uint64_t view_max);

    /// Adds the pledge, and all that follows from it.
    void include(PledgeId pledge);
    /// Takes back the last call of `include`.
    void rewind();
    /// Pledges that some state of a member would make next, oldest first. Some are included.
    [[nodiscard]] const std::vector<PledgeId>& offered() const { return offered_; }
    [[nodiscard]] const std::vector<PledgeId>& included() const { return included_; }
    [[nodiscard]] bool includes(PledgeId id) const {
        return id < pledges_.size() && pledges_[id].is_included;
    }

    [[nodiscard]] size_t seats() const { return sides_.size(); }
    [[nodiscard]] const std::vector<LocalState>& places(size_t seat) const {
        return sides_[seat].places;
    }
    [[nodiscard]] const std::vector<InputId>& inbox(size_t seat) const {
        return sides_[seat].inbox;
    }
    /// A rule is broken here. Then the world may be incomplete, until `complete` is called.
    [[nodiscard]] bool is_suspect() const { return is_suspect_; }
    /// The first rule that made it suspect, and about what.
    [[nodiscard]] const std::string& suspicion() const { return suspicion_; }
    void complete() { close(true); }
    [[nodiscard]] uint64_t view_max() const { return view_max_; }

  private:
    /// A step that needs a pledge.
    struct Waiting {
        const Histories::Change* change = nullptr;
        StepId step = 0;
        size_t seat = 0;
    };
    struct Pledged {
        bool is_included = false;
        std::vector<Waiting> waiting;
    };
    struct Side {
        std::vector<LocalState> places;
        std::vector<InputId> inbox;
        size_t places_done = 0, inbox_done = 0;  ///< all their combinations were tried
    };
    /// The sizes before a call of `include`.
    struct Savepoint {
        Tuple places{}, inboxes{};
        size_t facts = 0, taken = 0, intercepted = 0, waits = 0;
        bool is_suspect = false;
    };

    void close(bool despite_suspicion);
    bool close(size_t seat, bool despite_suspicion);
    void attempt(size_t seat, const LocalState& place, InputId input);
    void take(const Waiting& next);
    void arrive(size_t seat, HistoryId history, StepId id);
    void add(InputId id);
    void suspect(std::string_view rule, std::string_view what);

    Moves& moves_;
    Histories& histories_;
    uint64_t view_max_;
    std::vector<Side> sides_;
    bool is_suspect_ = false;
    std::string suspicion_;
    std::vector<Savepoint> savepoints_;
    std::vector<Pledged> pledges_;
    std::vector<PledgeId> included_, offered_;
    std::vector<PledgeId> waits_;  ///< one for each waiting step, oldest first

    std::vector<InputId> facts_;
    std::vector<uint8_t> exists_;       ///< by fact
    std::vector<InputId> claimed_;      ///< by subject; 0: nothing
    std::vector<InputId> intercepted_;  ///< by the dishonest member
    std::optional<size_t> forged_from_;
    /// With which histories a step was taken, or a state reached.
    std::vector<std::vector<HistoryId>> taken_with_, reached_with_;
    std::vector<StepId> taken_;
};

}  // namespace holdfast::sim::explore
